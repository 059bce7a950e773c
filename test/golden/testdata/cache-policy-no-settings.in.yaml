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
kind: TricksterCachePolicy
metadata: {name: empty, namespace: ns}
spec: {targetRefs: [{kind: HTTPRoute, name: shop}]}
