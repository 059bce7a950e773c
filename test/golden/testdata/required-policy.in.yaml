kind: GatewayClass
metadata: {name: edge}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: shop}
spec:
  gatewayClassName: edge
  listeners: [{name: public, port: 80, protocol: HTTP}, {name: staff, port: 81, protocol: HTTP}]
---
kind: Service
metadata: {name: web, namespace: shop}
spec: {ports: [{name: web, port: 80}]}
---
kind: TricksterTrafficPolicy
metadata: {name: admin, namespace: shop}
spec: {targetRefs: [{kind: HTTPRoute, name: rules, sectionName: met}], ipACL: {allow: [10.0.0.0/8]}}
---
kind: TricksterTrafficPolicy
metadata: {name: staff, namespace: shop}
spec: {targetRefs: [{kind: Gateway, name: edge, sectionName: staff}], ipACL: {allow: [10.1.0.0/16]}}
---
kind: TricksterTrafficPolicy
metadata: {name: invalid, namespace: shop}
spec: {targetRefs: [{kind: HTTPRoute, name: rules, sectionName: invalid}], ipACL: {allowFrom: {name: absent}}}
---
kind: HTTPRoute
metadata: {name: rules, namespace: shop}
spec:
  parentRefs: [{name: edge, sectionName: public}]
  hostnames: [rules.test]
  rules:
    - name: met
      matches: [{path: {value: /met}}]
      filters: [{type: ExtensionRef, extensionRef: {group: trickstercache.org, kind: TricksterTrafficPolicy, name: admin}}]
      backendRefs: [{name: web, port: 80}]
    - matches: [{path: {value: /other-target}}]
      filters: [{type: ExtensionRef, extensionRef: {group: trickstercache.org, kind: TricksterTrafficPolicy, name: admin}}]
      backendRefs: [{name: web, port: 80}]
    - matches: [{path: {value: /absent}}]
      filters: [{type: ExtensionRef, extensionRef: {group: trickstercache.org, kind: TricksterTrafficPolicy, name: absent}}]
      backendRefs: [{name: web, port: 80}]
    - name: invalid
      matches: [{path: {value: /invalid}}]
      filters: [{type: ExtensionRef, extensionRef: {group: trickstercache.org, kind: TricksterTrafficPolicy, name: invalid}}]
      backendRefs: [{name: web, port: 80}]
    - matches: [{path: {value: /no-group}}]
      filters: [{type: ExtensionRef, extensionRef: {group: "", kind: TricksterTrafficPolicy, name: admin}}]
      backendRefs: [{name: web, port: 80}]
    - matches: [{path: {value: /on-backend}}]
      backendRefs:
        - name: web
          port: 80
          filters: [{type: ExtensionRef, extensionRef: {group: trickstercache.org, kind: TricksterTrafficPolicy, name: admin}}]
    - backendRefs: [{name: web, port: 80}]
---
# The policy applies on one listener only.
kind: GRPCRoute
metadata: {name: listeners, namespace: shop}
spec:
  parentRefs: [{name: edge, sectionName: public}, {name: edge, sectionName: staff}]
  hostnames: [grpc.test]
  rules:
    - filters: [{type: ExtensionRef, extensionRef: {group: trickstercache.org, kind: TricksterTrafficPolicy, name: staff}}]
      backendRefs: [{name: web, port: 80}]
