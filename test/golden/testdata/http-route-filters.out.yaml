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
        - HTTPRoute/infra/modifiers@Gateway/infra/edge
    - key: tcp/[::]:80|*|b.test
      hostname: b.test
      routes:
        - HTTPRoute/infra/set-host@Gateway/infra/edge
    - key: tcp/[::]:80|*|c.test
      hostname: c.test
      routes:
        - HTTPRoute/infra/redirects@Gateway/infra/edge
    - key: tcp/[::]:80|*|d.test
      hostname: d.test
      routes:
        - HTTPRoute/infra/cors-and-auth@Gateway/infra/edge
  routes:
    - key: HTTPRoute/infra/cors-and-auth@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: cors-and-auth
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
          filters:
            - type: cors
              allowOrigins:
                - https://*.bar.test
                - https://foo.test:8443
              allowCredentials: true
              allowMethods:
                - "*"
              allowHeaders:
                - X-Token
              exposeHeaders:
                - X-User
              maxAgeSeconds: 3600
            - type: external-auth
              protocol: http
              upstream: Service/infra/auth/80
              path: /check
              allowedRequestHeaders:
                - X-Token
              allowedResponseHeaders:
                - X-User
              forwardBodyBytes: 1024
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/v1/80
          timeouts: {}
        - index: 1
          matches:
            - path:
                type: prefix
                value: /grpc-auth
              headers: []
              queryParams: []
          filters:
            - type: external-auth
              protocol: grpc
              upstream: Service/infra/auth/81/h2c
              path: ""
              allowedRequestHeaders:
                - X-Token
              allowedResponseHeaders: []
              forwardBodyBytes: 0
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/v1/80
          timeouts: {}
        - index: 2
          matches:
            - path:
                type: prefix
                value: /bad-auth
              headers: []
              queryParams: []
          filters:
            - type: cors
              allowOrigins: []
              allowCredentials: false
              allowMethods: []
              allowHeaders: []
              exposeHeaders: []
              maxAgeSeconds: 5
            - type: external-auth
              protocol: grpc
              path: ""
              allowedRequestHeaders: []
              allowedResponseHeaders: []
              forwardBodyBytes: 0
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/v1/80
          timeouts: {}
    - key: HTTPRoute/infra/modifiers@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: modifiers
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /old
              headers: []
              queryParams: []
          filters:
            - type: request-headers
              set:
                - name: X-Literal
                  value: $host %REQ(x)% {{x}}
                - name: X-L
                  value: a, b
              add:
                - name: X-E
                  value: e
              remove:
                - X-F
            - type: rewrite
              hostname: other.test
              path:
                type: prefix
                value: /new
            - type: mirror
              upstream: Service/infra/mirror/80
              numerator: 100
              denominator: 100
            - type: mirror
              upstream: Service/infra/mirror/80
              numerator: 20
              denominator: 100
            - type: mirror
              upstream: Service/infra/mirror/80
              numerator: 25
              denominator: 50
            - type: mirror
              numerator: 100
              denominator: 100
            - type: response-headers
              set:
                - name: X-A
                  value: a
              add:
                - name: X-B
                  value: b
              remove:
                - X-C
          backends:
            - weight: 1
              filters:
                - type: request-headers
                  set:
                    - name: Backend
                      value: v1
                  add: []
                  remove: []
                - type: rewrite
                  path:
                    type: full
                    value: /full
              upstream: Service/infra/v1/80
          timeouts: {}
    - key: HTTPRoute/infra/redirects@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: redirects
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
          filters:
            - type: redirect
              scheme: https
              status: 301
          backends: []
          timeouts: {}
        - index: 1
          matches:
            - path:
                type: prefix
                value: /all
              headers: []
              queryParams: []
          filters:
            - type: redirect
              scheme: http
              hostname: other.test
              port: 8080
              path:
                type: prefix
                value: /
              status: 308
          backends: []
          timeouts: {}
        - index: 2
          matches:
            - path:
                type: prefix
                value: /half
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/v1/80
            - weight: 1
              filters:
                - type: redirect
                  path:
                    type: full
                    value: /moved
                  status: 302
              upstream: Service/infra/v1/80
          timeouts: {}
    - key: HTTPRoute/infra/set-host@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: set-host
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
          filters:
            - type: request-headers
              set:
                - name: X-G
                  value: g
              add: []
              remove: []
            - type: rewrite
              hostname: x.test
          backends:
            - weight: 1
              filters:
                - type: request-headers
                  set: []
                  add: []
                  remove: []
                - type: rewrite
                  hostname: y.test
              upstream: Service/infra/v1/80
          timeouts: {}
  upstreams:
    - key: Service/infra/auth/80
      protocol: http
      endpoints: []
    - key: Service/infra/auth/81/h2c
      protocol: h2c
      endpoints: []
    - key: Service/infra/mirror/80
      protocol: http
      endpoints: []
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
        attachedRoutes: 4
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
  - object: HTTPRoute infra/cors-and-auth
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
          - "ResolvedRefs False BackendNotFound: spec.rules[2].filters[0].backendRef: Service infra/ghost does not exist"
  - object: HTTPRoute infra/modifiers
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
          - "ResolvedRefs False BackendNotFound: spec.rules[0].filters[5].backendRef: Service infra/ghost does not exist"
  - object: HTTPRoute infra/redirects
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
  - object: HTTPRoute infra/set-host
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
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute infra/cors-and-auth ServiceNotFound: spec.rules[2].filters[0].backendRef: Service infra/ghost does not exist"
  - "Warning HTTPRoute infra/modifiers ServiceNotFound: spec.rules[0].filters[5].backendRef: Service infra/ghost does not exist"
