invalid: true
---
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: ns}
spec:
  gatewayClassName: lab
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
kind: Gateway
metadata: {name: foreign, namespace: ns}
spec:
  gatewayClassName: other
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
kind: HTTPRoute
metadata: {name: shop, namespace: ns}
spec:
  parentRefs: [{name: edge}]
  rules: [{name: only, backendRefs: [{name: a, port: 80}]}]
---
kind: Service
metadata: {name: a, namespace: ns}
spec: {ports: [{port: 80, name: http}]}
---
kind: Service
metadata: {name: idle, namespace: ns}
spec: {ports: [{port: 80}]}
---
kind: TricksterCachePolicy
metadata: {name: older, namespace: ns, creationTimestamp: '2026-01-01T00:00:00Z', generation: 4}
spec: {targetRefs: [{kind: HTTPRoute, name: shop}], maxTTL: 1m}
---
kind: TricksterCachePolicy
metadata: {name: younger, namespace: ns, creationTimestamp: '2026-01-02T00:00:00Z'}
spec: {targetRefs: [{kind: HTTPRoute, name: shop}, {kind: HTTPRoute, name: shop, sectionName: only}], maxTTL: 2m}
---
kind: TricksterCachePolicy
metadata: {name: nowhere, namespace: ns}
spec:
  maxTTL: 1m
  targetRefs:
    - {kind: HTTPRoute, name: ghost}
    - {kind: HTTPRoute, name: shop, sectionName: ghost}
    - {kind: Service, name: a, sectionName: ghost}
    - {kind: Gateway, name: ghost}
---
kind: TricksterCachePolicy
metadata: {name: inert, namespace: ns}
spec: {targetRefs: [{kind: Gateway, name: foreign}, {kind: Service, name: idle}], maxTTL: 1m}
---
kind: TricksterCachePolicy
metadata: {name: unknown-cache, namespace: ns}
spec: {targetRefs: [{kind: Service, name: a}], cacheName: ghost}
---
kind: TricksterCachePolicy
metadata: {name: unknown-negative-cache, namespace: ns}
spec: {targetRefs: [{kind: Service, name: a}], negativeCacheName: ghost}
---
kind: TricksterCachePolicy
metadata: {name: invalid-kind, namespace: ns}
spec: {targetRefs: [{kind: Service, name: a}, {kind: GRPCRoute, name: a}]}
---
kind: TricksterCachePolicy
metadata: {name: invalid-ingress, namespace: ns}
spec: {targetRefs: [{kind: Ingress, name: a}]}
---
kind: TricksterCachePolicy
metadata: {name: invalid-section, namespace: ns}
spec: {targetRefs: [{kind: Gateway, name: edge, sectionName: http}]}
---
kind: TricksterCachePolicy
metadata: {name: invalid-twice, namespace: ns}
spec: {targetRefs: [{kind: Service, name: a}, {kind: Service, name: a}]}
---
kind: TricksterCachePolicy
metadata: {name: only-balancing, namespace: ns}
spec: {targetRefs: [{kind: Service, name: a}], healthMode: provider, loadBalancing: p2c}
---
kind: TricksterCachePolicy
metadata: {name: invalid-duration, namespace: ns}
spec: {targetRefs: [{kind: Service, name: a}], maxTTL: '60'}
---
kind: TricksterCachePolicy
metadata: {name: invalid-header, namespace: ns}
spec: {targetRefs: [{kind: Service, name: a}], responseHeaders: {X-A: b, +x-a: c}}
---
# A Service in the way of what the Gateway says.
kind: TricksterCachePolicy
metadata: {name: overridden, namespace: ns}
spec: {targetRefs: [{kind: Gateway, name: edge}], maxTTL: 1h}
