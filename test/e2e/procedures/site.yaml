# The Ingress must always be served. The route must always be refused, by a control of its class.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: shop }
spec:
  ingressClassName: trickster
  rules:
    - host: shop.example.com
      http:
        paths: [{ path: /, pathType: Prefix, backend: { service: { name: origin, port: { number: 80 } } } }]
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterCachePolicy
metadata: { name: shop }
spec:
  targetRefs: [{ kind: Ingress, name: shop }]
  handler: proxycache
  freshness: { defaultTTL: 1h }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: edge }
spec:
  gatewayClassName: trickster
  listeners: [{ name: http, port: 80, protocol: HTTP, hostname: staff.example.com }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: staff }
spec:
  parentRefs: [{ name: edge }]
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
