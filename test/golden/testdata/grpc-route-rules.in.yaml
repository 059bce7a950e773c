kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: infra}
spec:
  gatewayClassName: lab
  listeners: [{name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}]
---
kind: Service
metadata: {name: v1, namespace: infra}
spec: {ports: [{port: 80}]}
---
kind: GRPCRoute
metadata: {name: all, namespace: infra}
spec:
  parentRefs: [{name: edge}]
  rules:
    - matches:
        - {method: {service: shop.v1.Cart, method: Add}}
        - {method: {service: shop.v1.Cart}}
        - {method: {method: Get_it}}
        - {method: {type: RegularExpression, service: 'shop\..*', method: 'Get.*'}}
        - {method: {type: RegularExpression, method: 'A|B'}}
        - {headers: [{name: Version, value: two}, {name: X-Team, type: RegularExpression, value: 'red|blue'}]}
        - {method: {service: shop.v1.Cart, method: Add}, headers: [{name: Version, value: two}]}
      filters:
        - {type: RequestHeaderModifier, requestHeaderModifier: {set: [{name: X-A, value: a}]}}
        - {type: RequestMirror, requestMirror: {backendRef: {name: v1, port: 80}}}
      backendRefs:
        - {name: v1, port: 80, weight: 70}
        - {name: v1, port: 80, weight: 30, filters: [{type: ResponseHeaderModifier, responseHeaderModifier: {remove: [X-B]}}]}
    # Nothing said matches everything.
    - name: rest
      backendRefs: [{name: v1, port: 80}]
    - matches: [{method: {type: RegularExpression, service: '(?>x)'}}, {headers: [{name: X, type: RegularExpression, value: '(?>x)'}]}]
    - filters: [{type: ExtensionRef, extensionRef: {group: example.net, kind: K, name: k}}]
---
kind: GRPCRoute
metadata: {name: no-rules, namespace: infra}
spec: {parentRefs: [{name: edge}], hostnames: [empty.test]}
