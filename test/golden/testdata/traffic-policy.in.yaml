defaults: {ipAclName: office}
---
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: shop}
spec:
  gatewayClassName: lab
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
kind: Service
metadata: {name: web, namespace: shop}
spec: {ports: [{name: web, port: 80}]}
---
kind: Service
metadata: {name: pages, namespace: shop}
spec: {ports: [{name: web, port: 80}]}
---
kind: HTTPRoute
metadata: {name: web, namespace: shop}
spec:
  parentRefs: [{name: edge}]
  hostnames: [shop.test]
  rules:
    - name: admin
      matches: [{path: {value: /admin}}]
      backendRefs: [{name: web, port: 80}]
    - name: broken
      matches: [{path: {value: /broken}}]
      backendRefs: [{name: web, port: 80}]
    - backendRefs: [{name: web, port: 80}]
---
kind: GRPCRoute
metadata: {name: api, namespace: shop}
spec:
  parentRefs: [{name: edge}]
  hostnames: [api.test]
  rules: [{backendRefs: [{name: web, port: 80}]}]
---
kind: ConfigMap
metadata: {name: bots, namespace: shop}
data:
  networks: |
    192.0.2.0/24   # known for years
    2001:db8::/32
---
# All of them hold, least specific first.
kind: TricksterTrafficPolicy
metadata: {name: no-bots, namespace: shop}
spec:
  targetRefs: [{kind: Gateway, name: edge}]
  ipACL: {denyFrom: {name: bots}}
---
kind: TricksterTrafficPolicy
metadata: {name: staff, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: web, sectionName: admin}, {kind: GRPCRoute, name: api}]
  ipACL: {allow: [10.0.0.0/8, "fd00::1"], deny: [10.9.0.0/16], match: ordered, source: peer, status: 404}
---
kind: TricksterTrafficPolicy
metadata: {name: fair, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: web, sectionName: admin}]
  rateLimits: [{limit: 10, window: 1s}, {keys: ["header:X-Tenant", route], limit: 1000, window: 1h, connections: 20, exceptAddresses: [10.0.0.0/8], status: 503}]
---
# Pages come before everything that refuses, rewriters after it.
kind: TricksterTrafficPolicy
metadata: {name: friendly, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: web}]
  requestBody: {maxSize: 2Mi}
  responseRate: {maxPerSecond: 100Ki, after: 1Mi}
  requestRewriter: [[path, replace, /v1/, /v2/]]
  errorPages:
    - {statuses: ["404", 5xx], bodyFrom: {name: bots, key: networks}, replaceBackends: true}
    - {statuses: ["403"], body: <p>No</p>, contentType: text/html}
    - {statuses: [unavailable, "429"], backendRef: {name: pages, port: 80}, setHeaders: {X-Shop: toys}, replaceBackends: true}
---
# What restricts access and cannot be honoured is closed.
kind: TricksterTrafficPolicy
metadata: {name: no-list, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: web, sectionName: broken}, {kind: HTTPRoute, name: gone}]
  ipACL: {allowFrom: {name: missing}}
---
kind: TricksterTrafficPolicy
metadata: {name: nobodys, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: gone}, {kind: Gateway, name: idle}]
  ipACL: {allow: [10.0.0.0/8]}
---
kind: Gateway
metadata: {name: idle, namespace: shop}
spec:
  gatewayClassName: lab
  listeners: [{name: http, port: 81, protocol: HTTP}]
