# Session persistence under its names of v1.7 and of v1.6, and retries that are switched off.
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: infra}
spec:
  gatewayClassName: lab
  addresses: []
  listeners: [{name: http, port: 80, protocol: HTTP, hostname: edge.test}]
---
kind: Service
metadata: {name: shop, namespace: infra}
spec: {ports: [{port: 80}]}
---
kind: HTTPRoute
metadata: {name: shop, namespace: infra}
spec:
  parentRefs: [{name: edge}]
  rules:
    - {matches: [{path: {value: /cookie}}], backendRefs: [{name: shop, port: 80}], sessionPersistence: {absoluteTimeout: 1h, cookie: {name: basket, lifetimeType: Permanent}}}
    - {matches: [{path: {value: /path}}], backendRefs: [{name: shop, port: 80}], sessionPersistence: {cookie: {path: /path}}}
    - {matches: [{path: {value: /header}}], backendRefs: [{name: shop, port: 80}], sessionPersistence: {type: Header, header: {name: X-Basket}}}
    - {matches: [{path: {value: /former}}], backendRefs: [{name: shop, port: 80}], sessionPersistence: {sessionName: basket, absoluteTimeout: 1h, cookieConfig: {lifetimeType: Permanent}}}
    - {matches: [{path: {value: /never}}], backendRefs: [{name: shop, port: 80}], retry: {attempts: 0, codes: [503]}}
