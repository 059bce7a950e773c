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
kind: HTTPRoute
metadata: {name: shop, namespace: infra}
spec:
  parentRefs: [{name: edge}]
  rules:
    - timeouts: {request: 1m30s, backendRequest: 500ms}
      retry: {attempts: 3, codes: [500, 503], backoff: 25ms}
      backendRefs: [{name: v1, port: 80}]
    # 0s is no limit.
    - matches: [{path: {value: /zero}}]
      timeouts: {request: 0s, backendRequest: 0s}
      retry: {}
      backendRefs: [{name: v1, port: 80}]
    # Ten at most.
    - matches: [{path: {value: /eager}}]
      retry: {attempts: 50}
      backendRefs: [{name: v1, port: 80}]
