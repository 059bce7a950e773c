# A url that names a Service needs what a backendRef needs.
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: shop}
spec: {gatewayClassName: lab, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
kind: Service
metadata: {name: internal, namespace: bank}
spec: {ports: [{port: 443}]}
---
kind: Service
metadata: {name: alias, namespace: shop}
spec: {type: ExternalName, externalName: internal.bank.svc.cluster.local}
---
kind: ReferenceGrant
metadata: {name: audit, namespace: bank}
spec:
  from: [{group: trickstercache.org, kind: TricksterTrafficPolicy, namespace: shop}]
  to: [{group: '', kind: Service, name: audit}]
---
kind: TricksterTrafficPolicy
metadata: {name: allowed-granted, namespace: shop}
spec:
  targetRefs: [{kind: Gateway, name: edge}]
  mirror: {url: 'http://audit.bank.svc.cluster.local'}
---
kind: TricksterTrafficPolicy
metadata: {name: allowed-own, namespace: shop}
spec:
  targetRefs: [{kind: Gateway, name: edge}]
  mirror: {url: 'http://copy.shop.svc:8080'}
---
kind: TricksterTrafficPolicy
metadata: {name: allowed-public, namespace: shop}
spec:
  targetRefs: [{kind: Gateway, name: edge}]
  mirror: {url: 'https://a.b.svc.example.com'}
---
kind: TricksterTrafficPolicy
metadata: {name: refused-mirror, namespace: shop}
spec:
  targetRefs: [{kind: Gateway, name: edge}]
  mirror: {url: 'http://internal.bank.svc'}
---
kind: TricksterTrafficPolicy
metadata: {name: refused-short, namespace: shop}
spec:
  targetRefs: [{kind: Gateway, name: edge}]
  authentication: {service: {url: 'https://INTERNAL.bank./check'}}
---
kind: TricksterTrafficPolicy
metadata: {name: refused-pod, namespace: shop}
spec:
  targetRefs: [{kind: Gateway, name: edge}]
  authentication: {service: {url: 'https://pod-0.internal.bank.svc.corp.example'}}
---
kind: TricksterTrafficPolicy
metadata: {name: refused-lookalike, namespace: shop}
spec:
  targetRefs: [{kind: Gateway, name: edge}]
  mirror: {url: 'http://a.b.svc.example.com'}
---
kind: TricksterTrafficPolicy
metadata: {name: refused-alias, namespace: shop}
spec:
  targetRefs: [{kind: Gateway, name: edge}]
  mirror: {url: 'http://alias.shop.svc'}
