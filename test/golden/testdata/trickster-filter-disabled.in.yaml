kind: GatewayClass
metadata: {name: plain}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: TricksterFilter
metadata: {name: never-parsed, namespace: shop}
spec: {source: "this is not TypeScript"}
