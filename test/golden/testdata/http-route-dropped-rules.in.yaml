# Some of it would be refused by the API server of today.
invalid: true
---
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: infra}
spec:
  gatewayClassName: lab
  listeners: [{name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}]
---
kind: Service
metadata: {name: v1, namespace: infra}
spec: {ports: [{port: 80}]}
---
kind: HTTPRoute
metadata: {name: some, namespace: infra}
spec:
  parentRefs: [{name: edge}]
  hostnames: [a.test]
  rules:
    - matches: [{path: {value: /good}}]
      backendRefs: [{name: v1, port: 80}]
    - matches: [{path: {type: RegularExpression, value: '/admin/(?>x)'}}, {path: {value: /also}}]
      backendRefs: [{name: v1, port: 80}]
    - matches: [{path: {type: RegularExpression, value: '(?>x)|/y'}}]
      backendRefs: [{name: v1, port: 80}]
    - matches: [{headers: [{name: X-A, type: RegularExpression, value: '(?>x)'}, {name: X-B, value: b}]}]
      backendRefs: [{name: v1, port: 80}]
    - matches: [{queryParams: [{name: q, type: RegularExpression, value: '(?>x)'}]}]
      backendRefs: [{name: v1, port: 80}]
    - matches: [{path: {value: /extension}}]
      filters: [{type: ExtensionRef, extensionRef: {group: example.net, kind: Limiter, name: x}}]
      backendRefs: [{name: v1, port: 80}]
    - matches: [{path: {value: /two-redirects}}]
      filters:
        - {type: RequestRedirect, requestRedirect: {scheme: https}}
        - {type: RequestRedirect, requestRedirect: {scheme: http}}
    - matches: [{path: {value: /redirect-and-rewrite}}]
      filters:
        - {type: RequestRedirect, requestRedirect: {scheme: https}}
        - {type: URLRewrite, urlRewrite: {hostname: x.test}}
    - matches: [{path: {value: /redirect-and-backend}}]
      filters: [{type: RequestRedirect, requestRedirect: {scheme: https}}]
      backendRefs: [{name: v1, port: 80}]
    - matches: [{path: {type: Exact, value: /replace-prefix-of-exact}}]
      filters: [{type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: /x}}}]
      backendRefs: [{name: v1, port: 80}]
    - matches: [{path: {value: /control-character}}]
      filters: [{type: RequestHeaderModifier, requestHeaderModifier: {set: [{name: X-A, value: "a\r\nX-B: b"}]}}]
      backendRefs: [{name: v1, port: 80}]
    - matches: [{path: {value: /framing}}]
      filters: [{type: RequestHeaderModifier, requestHeaderModifier: {remove: [Content-Length]}}]
      backendRefs: [{name: v1, port: 80}]
    - matches: [{path: {value: /add-host}}]
      filters: [{type: RequestHeaderModifier, requestHeaderModifier: {add: [{name: Host, value: x.test}]}}]
      backendRefs: [{name: v1, port: 80}]
    - matches: [{path: {value: /both-hosts}}]
      filters:
        - {type: RequestHeaderModifier, requestHeaderModifier: {set: [{name: Host, value: x.test}]}}
        - {type: URLRewrite, urlRewrite: {hostname: y.test}}
      backendRefs: [{name: v1, port: 80}]
    - matches: [{path: {value: /mirror}}]
      filters: [{type: RequestMirror, requestMirror: {backendRef: {name: v1, port: 80}, fraction: {numerator: 3, denominator: 2}}}]
      backendRefs: [{name: v1, port: 80}]
    - matches: [{path: {value: /timeouts}}]
      timeouts: {request: 1s, backendRequest: 2s}
      backendRefs: [{name: v1, port: 80}]
    - matches: [{path: {value: /of-a-backend}}]
      backendRefs: [{name: v1, port: 80, filters: [{type: ExtensionRef, extensionRef: {group: example.net, kind: Limiter, name: x}}]}]
    - matches: [{path: {value: /session}}]
      sessionPersistence: {cookieConfig: {lifetimeType: Permanent}}
      backendRefs: [{name: v1, port: 80}]
    - matches: [{path: {value: /query}}]
      filters: [{type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: "/x?y=1"}}}]
      backendRefs: [{name: v1, port: 80}]
    - matches: [{path: {value: /fragment}}]
      filters: [{type: URLRewrite, urlRewrite: {path: {type: ReplaceFullPath, replaceFullPath: "/x#y"}}}]
      backendRefs: [{name: v1, port: 80}]
---
# Nothing is left: refused, but its matches answer 500 and never fall to somebody else.
kind: HTTPRoute
metadata: {name: all-unsupported, namespace: infra}
spec:
  parentRefs: [{name: edge}]
  hostnames: [b.test]
  rules:
    - matches: [{path: {value: /x}}]
      filters: [{type: ExtensionRef, extensionRef: {group: example.net, kind: Limiter, name: x}}]
---
kind: HTTPRoute
metadata: {name: all-incompatible, namespace: infra}
spec:
  parentRefs: [{name: edge}]
  hostnames: [c.test]
  rules:
    - filters:
        - {type: URLRewrite, urlRewrite: {hostname: x.test}}
        - {type: URLRewrite, urlRewrite: {hostname: y.test}}
      backendRefs: [{name: v1, port: 80}]
---
kind: HTTPRoute
metadata: {name: one-incompatible, namespace: infra}
spec:
  parentRefs: [{name: edge}]
  hostnames: [d.test]
  rules:
    - backendRefs: [{name: v1, port: 80}]
    - matches: [{path: {value: /x}}]
      filters:
        - {type: CORS, cors: {}}
        - {type: CORS, cors: {}}
      backendRefs: [{name: v1, port: 80}]
    # A redirect makes the Location; nothing may change it on the way.
    - matches: [{path: {value: /moved}}]
      filters:
        - {type: RequestRedirect, requestRedirect: {hostname: new.test}}
        - {type: ResponseHeaderModifier, responseHeaderModifier: {remove: [LOCATION]}}
