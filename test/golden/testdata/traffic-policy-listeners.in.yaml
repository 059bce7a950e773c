# Policies on a listener and on a ListenerSet. An access policy with an invalid target closes the object that it names.
invalid: true
---
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: shop}
spec:
  gatewayClassName: lab
  allowedListeners: {namespaces: {from: Same}}
  listeners:
    - {name: public, port: 80, protocol: HTTP}
    - {name: staff, port: 81, protocol: HTTP}
    - {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: wild}]}}
    # Its certificate is missing. The listener above must not serve the hostname without the policy.
    - {name: vault, port: 443, protocol: HTTPS, hostname: vault.test, tls: {certificateRefs: [{name: gone}]}}
---
kind: Gateway
metadata: {name: typo, namespace: shop}
spec: {gatewayClassName: lab, listeners: [{name: staff, port: 83, protocol: HTTP}]}
---
kind: ListenerSet
metadata: {name: more, namespace: shop}
spec: {parentRef: {name: edge}, listeners: [{name: partners, port: 82, protocol: HTTP}]}
---
kind: Service
metadata: {name: shop, namespace: shop}
spec: {ports: [{port: 80}]}
---
kind: Service
metadata: {name: admin, namespace: shop}
spec: {ports: [{port: 80}]}
---
kind: HTTPRoute
metadata: {name: shop, namespace: shop}
spec:
  parentRefs: [{name: edge}, {name: typo}, {kind: ListenerSet, name: more}]
  rules: [{backendRefs: [{name: shop, port: 80}]}]
---
kind: HTTPRoute
metadata: {name: admin, namespace: shop}
spec:
  parentRefs: [{name: edge, sectionName: public}]
  rules: [{matches: [{path: {value: /admin}}], backendRefs: [{name: admin, port: 80}]}]
---
kind: TricksterTrafficPolicy
metadata: {name: staff, namespace: shop}
spec:
  targetRefs: [{kind: Gateway, name: edge, sectionName: staff}, {kind: Gateway, name: edge, sectionName: vault}]
  ipACL: {allow: [192.0.2.0/24]}
---
kind: TricksterTrafficPolicy
metadata: {name: partners, namespace: shop}
spec:
  targetRefs: [{kind: ListenerSet, name: more}]
  ipACL: {allow: [192.0.2.0/24]}
---
kind: TricksterTrafficPolicy
metadata: {name: typo, namespace: shop}
spec:
  targetRefs: [{kind: Gateway, name: typo, sectionName: stuff}]
  ipACL: {allow: [192.0.2.0/24]}
---
kind: TricksterTrafficPolicy
metadata: {name: service, namespace: shop}
spec:
  targetRefs: [{kind: Service, name: admin}]
  ipACL: {allow: [192.0.2.0/24]}
---
kind: TricksterTrafficPolicy
metadata: {name: balancing, namespace: shop}
spec:
  targetRefs: [{kind: Gateway, name: edge, sectionName: public}]
  backends: {slowStart: 10s}
---
kind: Secret
metadata: {name: wild, namespace: shop}
type: kubernetes.io/tls
stringData: {tls.crt: CERT names=a.test pair=1, tls.key: KEY pair=1}
