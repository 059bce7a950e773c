# GEP-5224. A filter that cannot be applied never leaves its listener open, nor to a broader listener.
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Service
metadata: {name: auth, namespace: infra}
spec: {ports: [{port: 80}]}
---
kind: Service
metadata: {name: auth, namespace: other}
spec: {ports: [{port: 80}]}
---
kind: Service
metadata: {name: shop, namespace: infra}
spec: {ports: [{port: 80}]}
---
kind: Gateway
metadata: {name: edge, namespace: infra}
spec:
  gatewayClassName: lab
  listeners:
    - {name: any, port: 80, protocol: HTTP}
    - name: guarded
      port: 80
      protocol: HTTP
      hostname: guarded.test
      filters: {requests: [{type: ExternalAuth, externalAuth: {protocol: HTTP, http: {}, backendRef: {name: auth, port: 80}}}]}
    - name: missing
      port: 80
      protocol: HTTP
      hostname: missing.test
      filters: {requests: [{type: ExternalAuth, externalAuth: {protocol: HTTP, http: {}, backendRef: {name: nobody, port: 80}}}]}
    - name: foreign
      port: 80
      protocol: HTTP
      hostname: foreign.test
      filters: {requests: [{type: ExternalAuth, externalAuth: {protocol: HTTP, http: {}, backendRef: {name: auth, namespace: other, port: 80}}}]}
    - name: extension
      port: 80
      protocol: HTTP
      hostname: extension.test
      filters: {requests: [{type: ExtensionRef, extensionRef: {group: example.com, kind: Firewall, name: strict}}]}
---
kind: HTTPRoute
metadata: {name: shop, namespace: infra}
spec:
  parentRefs: [{name: edge}]
  rules: [{backendRefs: [{name: shop, port: 80}]}]
