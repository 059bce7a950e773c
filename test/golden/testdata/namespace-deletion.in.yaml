# A namespace that is being deleted keeps no host from another one, and serves what nobody else wants until it is gone.
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: IngressClass
metadata: {name: trickster}
spec: {controller: trickstercache.org/gateway-controller}
---
kind: Namespace
metadata: {name: old, deletionTimestamp: '2026-02-01T00:00:00Z'}
---
kind: Namespace
metadata: {name: new}
---
kind: Service
metadata: {name: web, namespace: old}
spec: {ports: [{port: 80}]}
---
kind: Service
metadata: {name: web, namespace: new}
spec: {ports: [{port: 80}]}
---
kind: Ingress
metadata: {name: web, namespace: old, creationTimestamp: '2026-01-01T00:00:00Z'}
spec:
  ingressClassName: trickster
  rules:
    - {host: shop.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}
    - {host: old.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}
---
kind: Ingress
metadata: {name: web, namespace: new, creationTimestamp: '2026-02-01T00:00:05Z'}
spec:
  ingressClassName: trickster
  rules: [{host: shop.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]
---
kind: Gateway
metadata: {name: edge, namespace: old, creationTimestamp: '2026-01-01T00:00:00Z'}
spec:
  gatewayClassName: lab
  listeners: [{name: http, port: 8080, protocol: HTTP, hostname: api.test}]
---
kind: Gateway
metadata: {name: edge, namespace: new, creationTimestamp: '2026-02-01T00:00:05Z'}
spec:
  gatewayClassName: lab
  listeners: [{name: http, port: 8080, protocol: HTTP, hostname: api.test}]
