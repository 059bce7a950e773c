defaults: {balancing: lc, healthMode: provider}
---
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: shop}
spec:
  gatewayClassName: lab
  listeners:
    - {name: http, port: 80, protocol: HTTP}
    - {name: mqtt, port: 1883, protocol: TCP}
    - {name: dns, port: 53, protocol: UDP}
---
kind: Service
metadata: {name: web, namespace: shop}
spec: {ports: [{name: web, port: 80}]}
---
kind: Service
metadata: {name: cart, namespace: shop}
spec: {ports: [{name: web, port: 80}]}
---
kind: Service
metadata: {name: mqtt, namespace: shop}
spec: {ports: [{name: mqtt, port: 1883}, {name: dns, port: 53, protocol: UDP}]}
---
kind: HTTPRoute
metadata: {name: web, namespace: shop}
spec:
  parentRefs: [{name: edge}]
  hostnames: [shop.test]
  rules:
    - name: kept
      matches: [{path: {value: /kept}}]
      backendRefs: [{name: web, port: 80, weight: 9}, {name: cart, port: 80}]
    - name: own-session
      matches: [{path: {value: /own}}]
      sessionPersistence: {sessionName: own}
      backendRefs: [{name: web, port: 80}]
    - backendRefs: [{name: web, port: 80}]
---
kind: GRPCRoute
metadata: {name: api, namespace: shop}
spec:
  parentRefs: [{name: edge}]
  hostnames: [api.test]
  rules: [{backendRefs: [{name: cart, port: 80}]}]
---
kind: TCPRoute
metadata: {name: mqtt, namespace: shop}
spec:
  parentRefs: [{name: edge, sectionName: mqtt}]
  rules: [{backendRefs: [{name: mqtt, port: 1883}]}]
---
kind: UDPRoute
metadata: {name: dns, namespace: shop}
spec:
  parentRefs: [{name: edge, sectionName: dns}]
  rules: [{backendRefs: [{name: mqtt, port: 53}]}]
---
# The rule's wins over the class; a route's own session over both.
kind: TricksterCachePolicy
metadata: {name: sticky, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: web, sectionName: kept}, {kind: HTTPRoute, name: web, sectionName: own-session}]
  loadBalancing: hrw
  loadBalancingKey: header:X-User
  sticky: cookie
  stickyTTL: 1h
  stickyIdle: 10m
---
# For everybody who sends to the Service, whatever is spoken with it.
kind: TricksterTrafficPolicy
metadata: {name: cart, namespace: shop}
spec:
  targetRefs: [{kind: Service, name: cart}]
  backends:
    healthCheck: {grpc: {service: cart}, interval: 10s}
    ejection: {consecutiveErrors: 3}
    slowStart: 30s
---
# Bytes are not asked about by HTTP, datagrams not at all.
kind: TricksterTrafficPolicy
metadata: {name: mqtt, namespace: shop}
spec:
  targetRefs: [{kind: Service, name: mqtt}]
  backends:
    balancing: {algorithm: hrw}
    healthCheck: {http: {path: /ready}}
---
kind: TricksterTrafficPolicy
metadata: {name: gentle, namespace: shop}
spec:
  targetRefs: [{kind: Service, name: web}]
  backends: {slowStart: 5s, panicThreshold: 10}
---
# The Service's own say is the most specific.
kind: TricksterTrafficPolicy
metadata: {name: mqtt-clients, namespace: shop}
spec:
  targetRefs: [{kind: Service, name: mqtt}]
  backends: {proxyProtocol: v2, routingMode: service}
