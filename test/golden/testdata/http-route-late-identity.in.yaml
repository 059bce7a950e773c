# A rate limit counts by a header that only the ExternalAuth of a backendRef sets.
kind: GatewayClass
metadata: { name: edge }
spec: { controllerName: trickstercache.org/gateway-controller }
---
kind: Gateway
metadata: { name: gateway, namespace: shop }
spec: { gatewayClassName: edge, listeners: [{ name: http, port: 80, protocol: HTTP }] }
---
kind: Service
metadata: { name: web, namespace: shop }
spec: { ports: [{ name: web, port: 80 }] }
---
kind: HTTPRoute
metadata: { name: route, namespace: shop }
spec:
  parentRefs: [{ name: gateway }]
  rules:
    - backendRefs:
        - name: web
          port: 80
          filters:
            - type: ExternalAuth
              externalAuth:
                protocol: HTTP
                backendRef: { name: web, port: 80 }
                http: { allowedResponseHeaders: [X-User] }
---
kind: TricksterTrafficPolicy
metadata: { name: limit, namespace: shop }
spec:
  targetRefs: [{ kind: HTTPRoute, name: route }]
  rateLimits: [{ limit: 1, window: 1s, keys: ['header:X-User'] }]
