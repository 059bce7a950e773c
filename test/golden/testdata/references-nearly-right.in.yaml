# Nobody else can tell: what names a Gateway or a class that does not exist has no controller.
kind: GatewayClass
metadata: {name: trickster}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: GatewayClass
metadata: {name: trickster2}
spec: {controllerName: example.net/other}
---
kind: Gateway
metadata: {name: edge, namespace: infra}
spec: {gatewayClassName: trickster, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
kind: Gateway
metadata: {name: of-nobody, namespace: infra}
spec: {gatewayClassName: tricster, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
kind: Gateway
metadata: {name: of-somebody-else, namespace: shop}
spec: {gatewayClassName: trickster2, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
kind: HTTPRoute
metadata: {name: without-namespace, namespace: shop}
spec: {parentRefs: [{name: edge}], rules: [{backendRefs: [{name: shop, port: 80}]}]}
---
kind: GRPCRoute
metadata: {name: with-a-letter, namespace: infra}
spec: {parentRefs: [{name: egde}], rules: [{backendRefs: [{name: shop, port: 80}]}]}
---
kind: HTTPRoute
metadata: {name: of-nobody, namespace: shop}
spec: {parentRefs: [{name: something-else}], rules: [{backendRefs: [{name: shop, port: 80}]}]}
---
kind: HTTPRoute
metadata: {name: of-somebody-else, namespace: shop}
spec: {parentRefs: [{name: of-somebody-else}], rules: [{backendRefs: [{name: shop, port: 80}]}]}
---
kind: Namespace
metadata: {name: default}
---
kind: HTTPRoute
metadata: {name: other-namespace, namespace: shop}
spec: {parentRefs: [{name: edge, namespace: default}], rules: [{backendRefs: [{name: shop, port: 80}]}]}
---
kind: HTTPRoute
metadata: {name: not-watched, namespace: shop}
spec: {parentRefs: [{name: edge, namespace: elsewhere}], rules: [{backendRefs: [{name: shop, port: 80}]}]}
---
kind: ListenerSet
metadata: {name: storefront, namespace: shop}
spec: {parentRef: {name: edge, namespace: infra}, listeners: [{name: http, port: 80, protocol: HTTP, hostname: shop.test}]}
---
kind: HTTPRoute
metadata: {name: without-kind, namespace: shop}
spec: {parentRefs: [{name: storefront}], rules: [{backendRefs: [{name: shop, port: 80}]}]}
---
kind: HTTPRoute
metadata: {name: without-kind-and-a-letter, namespace: shop}
spec: {parentRefs: [{name: storefrnt}], rules: [{backendRefs: [{name: shop, port: 80}]}]}
---
kind: HTTPRoute
metadata: {name: set-with-a-letter, namespace: shop}
spec: {parentRefs: [{kind: ListenerSet, name: storefrnt}], rules: [{backendRefs: [{name: shop, port: 80}]}]}
---
kind: HTTPRoute
metadata: {name: gateway-as-set, namespace: infra}
spec: {parentRefs: [{kind: ListenerSet, name: edge}], rules: [{backendRefs: [{name: shop, port: 80}]}]}
---
kind: HTTPRoute
metadata: {name: set-of-another-team, namespace: blog}
spec: {parentRefs: [{name: storefront}], rules: [{backendRefs: [{name: shop, port: 80}]}]}
---
kind: Namespace
metadata: {name: shop}
---
kind: HTTPRoute
metadata: {name: set-that-does-not-admit, namespace: blog}
spec: {parentRefs: [{name: storefrnt, namespace: shop}], rules: [{backendRefs: [{name: shop, port: 80}]}]}
---
kind: ListenerSet
metadata: {name: partners, namespace: shop}
spec:
  parentRef: {name: edge, namespace: infra}
  listeners: [{name: http, port: 80, protocol: HTTP, hostname: partners.test, allowedRoutes: {namespaces: {from: All}}}]
---
kind: HTTPRoute
metadata: {name: set-that-admits, namespace: blog}
spec: {parentRefs: [{name: partners, namespace: shop}], rules: [{backendRefs: [{name: shop, port: 80}]}]}
