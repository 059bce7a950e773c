kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: infra}
spec: {gatewayClassName: lab, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
kind: HTTPRoute
metadata: {name: shop, namespace: infra}
spec:
  parentRefs: [{name: edge}]
  rules:
    - backendRefs: [{name: web, port: 80}]
    # Exempt from authentication, but X-User is removed.
    - matches: [{path: {value: /healthz}}]
      backendRefs: [{name: web, port: 80}]
---
# It checks no audience, which is a warning.
kind: TricksterTrafficPolicy
metadata: {name: tokens, namespace: infra}
spec:
  targetRefs: [{kind: HTTPRoute, name: shop}]
  authentication:
    exceptPaths: [/healthz]
    jwt:
      issuer: https://login.example.com
      algorithms: [Ed25519]
      keys: {url: 'https://login.example.com/keys'}
      claimHeaders: {sub: X-User}
      additionalIssuers:
        - {issuer: login.example.com}
        - {issuer: 'https://partner.example.com', audiences: [shop], keys: {url: 'https://partner.example.com/keys'}}
---
kind: Service
metadata: {name: web, namespace: infra}
spec: {ports: [{port: 80}]}
