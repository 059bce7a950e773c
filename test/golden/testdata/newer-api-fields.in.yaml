# Fields of an API version newer than ours. One that narrows a match, a filter, a listener, a policy or a grant closes
# what it stands in; any other is reported and has no effect.
invalid: true
---
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller, colour: blue}
---
kind: Gateway
metadata: {name: edge, namespace: infra}
spec:
  gatewayClassName: lab
  colour: blue
  allowedListeners: {namespaces: {from: All, unless: night}}
  listeners:
    - {name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}
    - {name: unknown, port: 80, protocol: HTTP, hostname: staff.test, audience: staff}
    - {name: tcp, port: 5432, protocol: TCP}
    - {name: routes, port: 81, protocol: HTTP, allowedRoutes: {namespaces: {from: All}, signedBy: us}}
    - {name: tls, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: wild}], smartCard: {}}}
---
kind: Gateway
metadata: {name: frontend, namespace: infra}
spec:
  gatewayClassName: lab
  tls: {frontend: {default: {smartCard: {required: true}}}}
  listeners:
    - {name: http, port: 8080, protocol: HTTP}
    - {name: https, port: 8443, protocol: HTTPS, tls: {certificateRefs: [{name: wild}]}}
---
kind: ListenerSet
metadata: {name: kept-out, namespace: infra}
spec:
  parentRef: {name: edge}
  listeners: [{name: http, port: 82, protocol: HTTP}]
---
kind: Secret
metadata: {name: wild, namespace: infra}
type: kubernetes.io/tls
stringData: {tls.crt: CERT names=a.test pair=1, tls.key: KEY pair=1}
---
kind: ConfigMap
metadata: {name: ca, namespace: infra}
data: {ca.crt: CA one}
---
# Kinds of the core API have fields for others: no word about them.
kind: Service
metadata: {name: v1, namespace: infra}
spec: {ports: [{port: 80}], later: 1}
---
kind: Service
metadata: {name: secure, namespace: infra}
spec: {ports: [{port: 443}]}
---
kind: Service
metadata: {name: lent, namespace: other}
spec: {ports: [{port: 80}]}
---
kind: ReferenceGrant
metadata: {name: sometimes, namespace: other}
spec:
  from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: infra, until: friday}]
  to: [{group: '', kind: Service}]
---
kind: HTTPRoute
metadata: {name: some, namespace: infra}
spec:
  parentRefs: [{name: edge, sectionName: http}]
  hostnames: [a.test]
  colour: null
  rules:
    - matches: [{path: {value: /good}}]
      backendRefs: [{name: v1, port: 80}]
      sessionPersistence: {idleTimeout: 5m}
    - matches: [{path: {value: /admin}, cookies: [{name: role, value: admin}]}]
      backendRefs: [{name: v1, port: 80}]
    - matches: [{path: {value: /deep}, headers: [{name: X-A, value: a, unless: b}]}]
      backendRefs: [{name: v1, port: 80}]
    - matches: [{path: {value: /filter}}]
      filters:
        - type: ExternalAuth
          externalAuth: {protocol: HTTP, backendRef: {name: v1, port: 80}, required: {role: admin}}
      backendRefs: [{name: v1, port: 80}]
    - matches: [{path: {value: /backend-filter}}]
      backendRefs:
        - {name: v1, port: 80, filters: [{type: RequestHeaderModifier, requestHeaderModifier: {remove: [X-A], rename: []}}]}
    - matches: [{path: {value: /lent}}]
      backendRefs: [{name: lent, namespace: other, port: 80}]
    - matches: [{path: {value: /secure}}]
      backendRefs: [{name: secure, port: 443}]
---
kind: HTTPRoute
metadata: {name: all, namespace: infra}
spec:
  parentRefs: [{name: edge, sectionName: http}]
  hostnames: [b.test]
  rules: [{matches: [{path: {value: /}, cookies: []}], backendRefs: [{name: v1, port: 80}]}]
---
kind: GRPCRoute
metadata: {name: rpc, namespace: infra}
spec:
  parentRefs: [{name: edge, sectionName: http}]
  hostnames: [c.test]
  rules:
    - matches: [{method: {service: com.example, version: 2}}]
      backendRefs: [{name: v1, port: 80}]
    - backendRefs: [{name: v1, port: 80}]
---
kind: TCPRoute
metadata: {name: bytes, namespace: infra}
spec:
  parentRefs: [{name: edge, sectionName: tcp}]
  rules: [{matches: [{sourceRanges: [192.0.2.0/24]}], backendRefs: [{name: v1, port: 80}]}]
---
kind: BackendTLSPolicy
metadata: {name: pinned, namespace: infra}
spec:
  targetRefs: [{group: '', kind: Service, name: secure}]
  validation:
    hostname: v1.test
    caCertificateRefs: [{group: '', kind: ConfigMap, name: ca}]
    pins: [abc]
---
kind: TricksterCachePolicy
metadata: {name: later, namespace: infra}
spec: {targetRefs: [{kind: HTTPRoute, name: some}], handler: proxycache, colour: blue}
---
kind: XBackendTrafficPolicy
metadata: {name: later, namespace: infra}
spec: {targetRefs: [{group: '', kind: Service, name: v1}], colour: blue}
