# Uses fields that v1.7 renames (sessionName, cookieConfig) or gives a default (retry.attempts).
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: shop }
spec:
  parentRefs: [{ name: edge }]
  hostnames: ['shop.${CASE}.test']
  rules:
    - backendRefs: [{ name: origin, port: 80 }]
      retry: { codes: [503] }
      sessionPersistence: { sessionName: basket, cookieConfig: { lifetimeType: Session } }
