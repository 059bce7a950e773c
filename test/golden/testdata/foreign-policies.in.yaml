# An access policy of another implementation closes its route or rule. Any other policy only causes an Event.
kind: GatewayClass
metadata: {name: ours}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: shop}
spec: {gatewayClassName: ours, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
kind: HTTPRoute
metadata: {name: admin, namespace: shop}
spec: {parentRefs: [{name: edge}], hostnames: [admin.test]}
---
kind: HTTPRoute
metadata: {name: shop, namespace: shop}
spec:
  parentRefs: [{name: edge}]
  hostnames: [shop.test]
  rules: [{name: public}, {name: orders, matches: [{path: {value: /orders}}]}]
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: login, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: admin}, {kind: HTTPRoute, name: shop, sectionName: orders}]
  basicAuth: {users: {name: users}}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: BackendTrafficPolicy
metadata: {name: tuning, namespace: shop}
spec: {targetSelectors: [{kind: Gateway}], tcpKeepalive: {}}
