kind: GatewayClass
metadata: {name: edge}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: shop}
spec:
  gatewayClassName: edge
  listeners: [{name: public, port: 80, protocol: HTTP}, {name: staff, port: 81, protocol: HTTP}]
---
kind: Service
metadata: {name: web, namespace: shop}
spec: {ports: [{name: web, port: 80}]}
---
kind: TricksterTrafficPolicy
metadata: {name: admin, namespace: shop}
spec: {targetRefs: [{kind: HTTPRoute, name: partly, sectionName: met}], ipACL: {allow: [10.0.0.0/8]}}
---
kind: HTTPRoute
metadata: {name: partly, namespace: shop, annotations: {trickstercache.org/required-policies: admin}}
spec:
  parentRefs: [{name: edge, sectionName: public}]
  hostnames: [partly.test]
  rules:
    - {name: met, backendRefs: [{name: web, port: 80}]}
    - {matches: [{path: {value: /added}}], backendRefs: [{name: web, port: 80}]}
---
kind: HTTPRoute
metadata: {name: empty, namespace: shop, annotations: {trickstercache.org/required-policies: ""}}
spec:
  parentRefs: [{name: edge, sectionName: public}]
  hostnames: [empty.test]
  rules:
    - backendRefs: [{name: web, port: 80}]
---
kind: GRPCRoute
metadata: {name: absent, namespace: shop, annotations: {trickstercache.org/required-policies: "one, two"}}
spec:
  parentRefs: [{name: edge, sectionName: public}]
  hostnames: [absent.test]
  rules:
    - backendRefs: [{name: web, port: 80}]
---
kind: HTTPRoute
metadata: {name: misspelled, namespace: shop, annotations: {trickstercache.io/required-policy: admin}}
spec:
  parentRefs: [{name: edge, sectionName: public}]
  hostnames: [misspelled.test]
  rules: [{backendRefs: [{name: web, port: 80}]}]
