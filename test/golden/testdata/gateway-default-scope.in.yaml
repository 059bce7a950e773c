# GEP-3793: a route with useDefaultGateways behaves as if it named every default Gateway.
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: public, namespace: infra}
spec:
  gatewayClassName: lab
  defaultScope: All
  listeners: [{name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}]
---
# allowedRoutes applies as usual.
kind: Gateway
metadata: {name: own-namespace, namespace: infra}
spec:
  gatewayClassName: lab
  defaultScope: All
  listeners: [{name: http, port: 81, protocol: HTTP}]
---
kind: Gateway
metadata: {name: plain, namespace: infra}
spec:
  gatewayClassName: lab
  defaultScope: None
  listeners: [{name: http, port: 82, protocol: HTTP}]
---
kind: Gateway
metadata: {name: of-another-controller, namespace: infra}
spec:
  gatewayClassName: other
  defaultScope: All
  listeners: [{name: http, port: 83, protocol: HTTP}]
---
kind: HTTPRoute
metadata: {name: defaulted, namespace: shop}
spec:
  useDefaultGateways: All
  hostnames: [shop.example.com]
---
# A default Gateway that the route also names gets one status entry.
kind: HTTPRoute
metadata: {name: both, namespace: infra}
spec:
  useDefaultGateways: All
  parentRefs: [{name: plain}, {name: public}]
  hostnames: [both.example.com]
---
kind: HTTPRoute
metadata: {name: opted-out, namespace: infra}
spec:
  useDefaultGateways: None
  parentRefs: [{name: plain}]
  hostnames: [out.example.com]
