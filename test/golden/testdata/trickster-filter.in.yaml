kind: GatewayClass
metadata: {name: scripted}
spec:
  controllerName: trickstercache.org/gateway-controller
  parametersRef: {group: "", kind: ConfigMap, name: scripted, namespace: shop}
---
kind: ConfigMap
metadata: {name: scripted, namespace: shop}
data: {filters: "true"}
---
kind: GatewayClass
metadata: {name: plain}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: shop}
spec: {gatewayClassName: scripted, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
kind: Gateway
metadata: {name: plain, namespace: shop}
spec: {gatewayClassName: plain, listeners: [{name: http, port: 81, protocol: HTTP}]}
---
kind: Service
metadata: {name: web, namespace: shop}
spec: {ports: [{name: web, port: 80}]}
---
kind: Secret
metadata: {name: signing, namespace: shop}
stringData: {key: not-printed}
---
kind: ConfigMap
metadata: {name: source, namespace: shop}
data: {filter.ts: "export function onResponse(response: FilterResponse): void {}"}
---
kind: TricksterFilter
metadata: {name: inline, namespace: shop}
spec:
  source: "export function onRequest(request: FilterRequest): void {}"
  parameters: {b: "2", a: "1"}
  secrets: {key: {name: signing, key: key}}
---
kind: TricksterFilter
metadata: {name: from-map, namespace: shop}
spec: {sourceFrom: {name: source}}
---
kind: TricksterFilter
metadata: {name: syntax, namespace: shop}
spec: {source: "// A comment\nconst a: number = ;"}
---
kind: TricksterFilter
metadata: {name: no-secret, namespace: shop}
spec: {sourceFrom: {name: source}, secrets: {key: {name: signing, key: other}}}
---
kind: TricksterFilter
metadata: {name: syntax-and-no-secret, namespace: shop}
spec: {source: "let a = ;", secrets: {key: {name: absent, key: key}}}
---
kind: TricksterFilter
metadata: {name: no-source, namespace: shop}
spec: {}
---
kind: TricksterFilter
metadata: {name: foreign, namespace: other}
spec: {source: "export function onRequest() {}"}
---
kind: HTTPRoute
metadata: {name: web, namespace: shop}
spec:
  parentRefs: [{name: edge}]
  rules:
    - matches: [{path: {value: /inline}}]
      filters: [{type: ExtensionRef, extensionRef: {group: trickstercache.org, kind: TricksterFilter, name: inline}}]
      backendRefs: [{name: web, port: 80}]
    - matches: [{path: {value: /syntax}}]
      filters: [{type: ExtensionRef, extensionRef: {group: trickstercache.org, kind: TricksterFilter, name: syntax}}]
    - matches: [{path: {value: /foreign}}]
      filters: [{type: ExtensionRef, extensionRef: {group: trickstercache.org, kind: TricksterFilter, name: foreign}}]
    - matches: [{path: {value: /of-backend}}]
      backendRefs:
        - name: web
          port: 80
          filters: [{type: ExtensionRef, extensionRef: {group: trickstercache.org, kind: TricksterFilter, name: inline}}]
---
kind: TricksterTrafficPolicy
metadata: {name: edge, namespace: shop}
spec: {targetRefs: [{kind: Gateway, name: edge}], filters: [{name: from-map}]}
---
# The class of this Gateway does not allow filters.
kind: HTTPRoute
metadata: {name: plain, namespace: shop}
spec:
  parentRefs: [{name: plain}]
  rules:
    - matches: [{path: {value: /extension}}]
      filters: [{type: ExtensionRef, extensionRef: {group: trickstercache.org, kind: TricksterFilter, name: inline}}]
    - {name: policy, matches: [{path: {value: /policy}}], backendRefs: [{name: web, port: 80}]}
    - {name: broken, matches: [{path: {value: /broken}}], backendRefs: [{name: web, port: 80}]}
    - {backendRefs: [{name: web, port: 80}]}
---
kind: TricksterTrafficPolicy
metadata: {name: plain, namespace: shop}
spec: {targetRefs: [{kind: HTTPRoute, name: plain, sectionName: policy}], filters: [{name: inline}]}
---
kind: TricksterTrafficPolicy
metadata: {name: broken, namespace: shop}
spec: {targetRefs: [{kind: HTTPRoute, name: plain, sectionName: broken}], filters: [{name: syntax}]}
