# The other installation reports on the policies of its route, and on their missing targets.
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: GatewayClass
metadata: {name: shop}
spec: {controllerName: trickstercache.org/shop}
---
kind: Gateway
metadata: {name: shop, namespace: shop}
spec:
  gatewayClassName: shop
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
kind: HTTPRoute
metadata: {name: shop, namespace: shop}
spec: {parentRefs: [{name: shop}]}
---
kind: TricksterCachePolicy
metadata: {name: cache, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: shop}]
  handler: proxycache
---
kind: TricksterTrafficPolicy
metadata: {name: office, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: shop}, {kind: HTTPRoute, name: missing}]
  ipACL: {allow: [192.0.2.0/24]}
