kind: GatewayClass
metadata: {name: trickster}
spec: {controllerName: trickstercache.org/gateway-controller}
---
# The operator limits request bodies on this port to 1 KiB.
kind: Gateway
metadata: {name: edge, namespace: infra}
spec: {gatewayClassName: trickster, listeners: [{name: http, port: 8099, protocol: HTTP}]}
---
kind: HTTPRoute
metadata: {name: shop, namespace: infra}
spec: {parentRefs: [{name: edge}], rules: [{backendRefs: [{name: web, port: 80}]}]}
---
kind: TricksterTrafficPolicy
metadata: {name: uploads, namespace: infra}
spec: {targetRefs: [{kind: HTTPRoute, name: shop}], requestBody: {maxSize: 1Mi}}
---
kind: Service
metadata: {name: web, namespace: infra}
spec: {ports: [{port: 80}]}
