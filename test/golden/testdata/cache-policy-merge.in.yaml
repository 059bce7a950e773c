kind: GatewayClass
metadata: {name: lab}
spec:
  controllerName: trickstercache.org/gateway-controller
  parametersRef: {group: '', kind: ConfigMap, namespace: ns, name: lab}
---
kind: ConfigMap
metadata: {name: lab, namespace: ns}
data: {negative_cache_name: default}
---
kind: Gateway
metadata: {name: edge, namespace: ns}
spec:
  gatewayClassName: lab
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
kind: HTTPRoute
metadata: {name: shop, namespace: ns}
spec:
  parentRefs: [{name: edge}]
  hostnames: [shop.test]
  rules:
    - {name: static, matches: [{path: {value: /static}}], backendRefs: [{name: a, port: 80}]}
    - {name: mixed, matches: [{path: {value: /mixed}}], backendRefs: [{name: a, port: 80}, {name: b, port: 80}, {name: b, port: 81}]}
    - {matches: [{path: {value: /moved}}], filters: [{type: RequestRedirect, requestRedirect: {hostname: x.test}}]}
---
kind: HTTPRoute
metadata: {name: plain, namespace: ns}
spec:
  parentRefs: [{name: edge}]
  hostnames: [plain.test]
  rules: [{backendRefs: [{name: a, port: 80}]}]
---
kind: GRPCRoute
metadata: {name: calls, namespace: ns}
spec:
  parentRefs: [{name: edge}]
  hostnames: [grpc.test]
  rules: [{backendRefs: [{name: b, port: 81}]}]
---
kind: Service
metadata: {name: a, namespace: ns}
spec: {ports: [{port: 80}]}
---
kind: Service
metadata: {name: b, namespace: ns}
spec: {ports: [{port: 80, name: http}, {port: 81, name: other}]}
---
kind: TricksterCachePolicy
metadata: {name: gateway, namespace: ns}
spec:
  targetRefs: [{kind: Gateway, name: edge}]
  cacheName: default
  maxTTL: 1h
  requestHeaders: {X-Via: edge, X-Drop: me}
  responseHeaders: {Vary: Accept}
  cors: {mode: replace, headers: {Access-Control-Allow-Origin: 'https://shop.test', Access-Control-Max-Age: '60'}}
  bypass: {cookies: [session]}
---
kind: TricksterCachePolicy
metadata: {name: route, namespace: ns}
spec:
  targetRefs: [{kind: HTTPRoute, name: shop}]
  maxTTL: 5m
  freshness: {defaultTTL: 30s, heuristicPercent: 10}
  timeout: 2s
  cacheKeyParams: [b, a, b]
  cacheKeyHeaders: [Accept, X-Tenant]
---
kind: TricksterCachePolicy
metadata: {name: rule, namespace: ns}
spec:
  targetRefs: [{kind: HTTPRoute, name: shop, sectionName: static}]
  cacheName: large
  maxTTL: 1d
  freshness: {overrideTTL: 1h, heuristicPercent: 0}
  cacheKeyHeaders: []
  collapsedForwarding: progressive
  requestHeaders: {-x-drop: ''}
  responseHeaders: {+vary: X-Tenant}
  resultHeader: Hide
---
kind: TricksterCachePolicy
metadata: {name: service, namespace: ns}
spec:
  targetRefs: [{kind: Service, name: b}]
  freshness: {maxTTL: 10s}
  cors: {headers: {Access-Control-Max-Age: '5'}}
  requestHeaders: {X-To: b}
---
kind: TricksterCachePolicy
metadata: {name: port, namespace: ns}
spec:
  targetRefs: [{kind: Service, name: b, sectionName: other}]
  handler: proxy
