configuration:
  listeners:
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|a.test
              - tcp/[::]:80|*|b.test
              - tcp/[::]:80|*|c.test
              - tcp/[::]:80|*|d.test
  virtualHosts:
    - key: tcp/[::]:80|*|a.test
      hostname: a.test
      routes:
        - HTTPRoute/infra/some@Gateway/infra/edge
    - key: tcp/[::]:80|*|b.test
      hostname: b.test
      routes:
        - HTTPRoute/infra/all-unsupported@Gateway/infra/edge
    - key: tcp/[::]:80|*|c.test
      hostname: c.test
      routes:
        - HTTPRoute/infra/all-incompatible@Gateway/infra/edge
    - key: tcp/[::]:80|*|d.test
      hostname: d.test
      routes:
        - HTTPRoute/infra/one-incompatible@Gateway/infra/edge
  routes:
    - key: HTTPRoute/infra/all-incompatible@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: all-incompatible
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 0: filters: URLRewrite is listed twice"
    - key: HTTPRoute/infra/all-unsupported@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: all-unsupported
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /x
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 0: filters: ExtensionRef Limiter is not supported"
    - key: HTTPRoute/infra/one-incompatible@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: one-incompatible
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/v1/80
          timeouts: {}
        - index: 1
          matches:
            - path:
                type: prefix
                value: /x
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 1: filters: CORS is listed twice"
        - index: 2
          matches:
            - path:
                type: prefix
                value: /moved
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 2: filters: ResponseHeaderModifier must not change the Location that RequestRedirect sets"
    - key: HTTPRoute/infra/some@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: some
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /good
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/v1/80
          timeouts: {}
        - index: 1
          matches:
            - path:
                type: prefix
                value: /admin
              headers: []
              queryParams: []
            - path:
                type: prefix
                value: /also
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 1: matches[0].path: "/admin/(?>x)" is not a valid RE2 expression (error parsing regexp: invalid or unsupported Perl syntax: `(?>`)'
        - index: 2
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 2: matches[0].path: "(?>x)|/y" is not a valid RE2 expression (error parsing regexp: invalid or unsupported Perl syntax: `(?>`)'
        - index: 3
          matches:
            - path:
                type: prefix
                value: ""
              headers:
                - name: x-b
                  type: exact
                  value: b
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 3: matches[0].headers[X-A] is not a valid RE2 expression"
        - index: 4
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 4: matches[0].queryParams[q] is not a valid RE2 expression"
        - index: 5
          matches:
            - path:
                type: prefix
                value: /extension
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 5: filters: ExtensionRef Limiter is not supported"
        - index: 6
          matches:
            - path:
                type: prefix
                value: /two-redirects
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 6: filters: RequestRedirect is listed twice"
        - index: 7
          matches:
            - path:
                type: prefix
                value: /redirect-and-rewrite
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 7: filters: RequestRedirect and URLRewrite are mutually exclusive"
        - index: 8
          matches:
            - path:
                type: prefix
                value: /redirect-and-backend
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 8: filters: RequestRedirect cannot be combined with backendRefs"
        - index: 9
          matches:
            - path:
                type: exact
                value: /replace-prefix-of-exact
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 9: filters: URLRewrite: ReplacePrefixMatch requires all matches to be of type PathPrefix"
        - index: 10
          matches:
            - path:
                type: prefix
                value: /control-character
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 10: filters: RequestHeaderModifier: the value of X-A contains a control character"
        - index: 11
          matches:
            - path:
                type: prefix
                value: /framing
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 11: filters: RequestHeaderModifier must not change Content-Length"
        - index: 12
          matches:
            - path:
                type: prefix
                value: /add-host
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 12: filters: RequestHeaderModifier can only set Host, not add or remove it"
        - index: 13
          matches:
            - path:
                type: prefix
                value: /both-hosts
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 13: filters: RequestHeaderModifier and URLRewrite both set the host"
        - index: 14
          matches:
            - path:
                type: prefix
                value: /mirror
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 14: filters: RequestMirror: the numerator is greater than the denominator"
        - index: 15
          matches:
            - path:
                type: prefix
                value: /timeouts
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 15: timeouts: backendRequest is longer than request"
        - index: 16
          matches:
            - path:
                type: prefix
                value: /of-a-backend
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 16: backendRefs[0].filters: ExtensionRef Limiter is not supported"
        - index: 17
          matches:
            - path:
                type: prefix
                value: /session
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 17: sessionPersistence: lifetimeType Permanent requires absoluteTimeout"
        - index: 18
          matches:
            - path:
                type: prefix
                value: /query
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 18: filters: URLRewrite: a prefix replacement must not contain "?" or "#"'
        - index: 19
          matches:
            - path:
                type: prefix
                value: /fragment
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 19: filters: URLRewrite: the path must not contain a fragment ("#")'
  upstreams:
    - key: Service/infra/v1/80
      protocol: http
      endpoints: []
statuses:
  - object: Gateway infra/edge
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: http
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 2
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute infra/all-incompatible
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False IncompatibleFilters: Rule 0: filters: URLRewrite is listed twice"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/all-unsupported
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False UnsupportedValue: Rule 0: filters: ExtensionRef Limiter is not supported"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/one-incompatible
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
          - "PartiallyInvalid True IncompatibleFilters: Dropped Rule 1: filters: CORS is listed twice; Rule 2: filters: ResponseHeaderModifier must not change the Location that RequestRedirect sets"
  - object: HTTPRoute infra/some
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
          - 'PartiallyInvalid True UnsupportedValue: Dropped Rule 1: matches[0].path: "/admin/(?>x)" is not a valid RE2 expression (error parsing regexp: invalid or unsupported Perl syntax: `(?>`); Rule 2: matches[0].path: "(?>x)|/y" is not a valid RE2 expression (error parsing regexp: invalid or unsupported Perl syntax: `(?>`); Rule 3: matches[0].headers[X-A] is not a valid RE2 expression; Rule 4: matches[0].queryParams[q] is not a valid RE2 expression; Rule 5: filters: ExtensionRef Limiter is not supported; Rule 6: filters: RequestRedirect is listed twice; Rule 7: filters: RequestRedirect and URLRewrite are mutually exclusive; Rule 8: filters: RequestRedirect cannot be combined with backendRefs; Rule 9: filters: URLRewrite: ReplacePrefixMatch requires all matches to be of type PathPrefix; Rule 10: filters: RequestHeaderModifier: the value of X-A contains a control character; Rule 11: filters: RequestHeaderModifier must not change Content-Length; Rule 12: filters: RequestHeaderModifier can only set Host, not add or remove it; Rule 13: filters: RequestHeaderModifier and URLRewrite both set the host; Rule 14: filters: RequestMirror: the numerator is greater than the denominator; Rule 15: timeouts: backendRequest is longer than request; Rule 16: backendRefs[0].filters: ExtensionRef Limiter is not supported; Rule 17: sessionPersistence: lifetimeType Permanent requires absoluteTimeout; Rule 18: filters: URLRewrite: a prefix replacement must not contain "?" or "#"; Rule 19: filters: URLRewrite: the path must not contain a fragment ("#")'
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute infra/all-incompatible UnsupportedFilter: Dropped Rule 0: filters: URLRewrite is listed twice"
  - "Warning HTTPRoute infra/all-unsupported UnsupportedFilter: Dropped Rule 0: filters: ExtensionRef Limiter is not supported"
  - "Warning HTTPRoute infra/one-incompatible UnsupportedFilter: Dropped Rule 1: filters: CORS is listed twice; Rule 2: filters: ResponseHeaderModifier must not change the Location that RequestRedirect sets"
  - 'Warning HTTPRoute infra/some UnsupportedFilter: Dropped Rule 1: matches[0].path: "/admin/(?>x)" is not a valid RE2 expression (error parsing regexp: invalid or unsupported Perl syntax: `(?>`); Rule 2: matches[0].path: "(?>x)|/y" is not a valid RE2 expression (error parsing regexp: invalid or unsupported Perl syntax: `(?>`); Rule 3: matches[0].headers[X-A] is not a valid RE2 expression; Rule 4: matches[0].queryParams[q] is not a valid RE2 expression; Rule 5: filters: ExtensionRef Limiter is not supported; Rule 6: filters: RequestRedirect is listed twice; Rule 7: filters: RequestRedirect and URLRewrite are mutually exclusive; Rule 8: filters: RequestRedirect cannot be combined with backendRefs; Rule 9: filters: URLRewrite: ReplacePrefixMatch requires all matches to be of type PathPrefix; Rule 10: filters: RequestHeaderModifier: the value of X-A contains a control character; Rule 11: filters: RequestHeaderModifier must not change Content-Length; Rule 12: filters: RequestHeaderModifier can only set Host, not add or remove it; Rule 13: filters: RequestHeaderModifier and URLRewrite both set the host; Rule 14: filters: RequestMirror: the numerator is greater than the denominator; Rule 15: timeouts: backendRequest is longer than request; Rule 16: backendRefs[0].filters: ExtensionRef Limiter is not supported; Rule 17: sessionPersistence: lifetimeType Permanent requires absoluteTimeout; Rule 18: filters: URLRewrite: a prefix replacement must not contain "?" or "#"; Rule 19: filters: URLRewrite: the path must not contain a fragment ("#")'
