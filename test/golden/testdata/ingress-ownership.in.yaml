# A host belongs to who was there first, whether an Ingress or a Gateway; one team may have both below its wildcard.
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: IngressClass
metadata: {name: trickster}
spec: {controller: trickstercache.org/gateway-controller}
---
kind: Service
metadata: {name: web, namespace: a}
spec: {ports: [{port: 80}]}
---
kind: Gateway
metadata: {name: edge, namespace: a, creationTimestamp: '2026-01-01T00:00:00Z'}
spec:
  gatewayClassName: lab
  listeners: [{name: http, port: 80, protocol: HTTP, hostname: '*.a.test'}]
---
kind: HTTPRoute
metadata: {name: web, namespace: a, creationTimestamp: '2026-01-03T00:00:00Z'}
spec:
  parentRefs: [{name: edge}]
  hostnames: [new.a.test, old.a.test]
  rules: [{backendRefs: [{name: web, port: 80}]}]
---
# Below the wildcard of its own namespace; a host of it is older than the route's.
kind: Ingress
metadata: {name: same-team, namespace: a, creationTimestamp: '2026-01-02T00:00:00Z'}
spec:
  ingressClassName: trickster
  rules: [{host: old.a.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]
---
# Below the wildcard of another one.
kind: Ingress
metadata: {name: other-team, namespace: b, creationTimestamp: '2026-01-02T00:00:00Z'}
spec:
  ingressClassName: trickster
  rules: [{host: x.a.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]
