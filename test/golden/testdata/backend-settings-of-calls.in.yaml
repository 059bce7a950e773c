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
spec: {ports: [{port: 80}]}
---
kind: Service
metadata: {name: login, namespace: shop}
spec: {ports: [{name: check, port: 80}, {name: api, port: 81}]}
---
kind: Service
metadata: {name: shadow, namespace: shop}
spec: {ports: [{port: 80}]}
---
kind: HTTPRoute
metadata: {name: web, namespace: shop}
spec:
  parentRefs: [{name: edge}]
  rules:
    - filters:
        - {type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {name: login, port: 80}, http: {}}}
        - {type: RequestMirror, requestMirror: {backendRef: {name: shadow, port: 80}}}
      backendRefs: [{name: web, port: 80}]
---
kind: TricksterTrafficPolicy
metadata: {name: called, namespace: shop}
spec:
  targetRefs: [{kind: Service, name: login}, {kind: Service, name: shadow}]
  backends: {ejection: {}, protocol: http2, retry: {statuses: [503]}}
---
kind: TricksterTrafficPolicy
metadata: {name: route, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: web}]
  backends: {connectTimeout: 1s}
