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
              - tcp/[::]:80|*|*
              - tcp/[::]:80|*|empty.test
  virtualHosts:
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - GRPCRoute/infra/all@Gateway/infra/edge
    - key: tcp/[::]:80|*|empty.test
      hostname: empty.test
      routes:
        - GRPCRoute/infra/no-rules@Gateway/infra/edge
  routes:
    - key: GRPCRoute/infra/all@Gateway/infra/edge
      kind: GRPCRoute
      namespace: infra
      name: all
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: exact
                value: /shop.v1.Cart/Add
              headers: []
              queryParams: []
            - path:
                type: prefix
                value: /shop.v1.Cart
              headers: []
              queryParams: []
            - path:
                type: regex
                value: /[^/]+/Get_it
              headers: []
              queryParams: []
            - path:
                type: regex
                value: /(?:shop\..*)/(?:Get.*)
              headers: []
              queryParams: []
            - path:
                type: regex
                value: /[^/]+/(?:A|B)
              headers: []
              queryParams: []
            - path:
                type: prefix
                value: ""
              headers:
                - name: version
                  type: exact
                  value: two
                - name: x-team
                  type: regex
                  value: red|blue
              queryParams: []
            - path:
                type: exact
                value: /shop.v1.Cart/Add
              headers:
                - name: version
                  type: exact
                  value: two
              queryParams: []
          filters:
            - type: request-headers
              set:
                - name: X-A
                  value: a
              add: []
              remove: []
            - type: mirror
              upstream: Service/infra/v1/80/h2c
              numerator: 100
              denominator: 100
          backends:
            - weight: 70
              filters: []
              upstream: Service/infra/v1/80/h2c
            - weight: 30
              filters:
                - type: response-headers
                  set: []
                  add: []
                  remove:
                    - X-B
              upstream: Service/infra/v1/80/h2c
          timeouts: {}
        - index: 1
          name: rest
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
              upstream: Service/infra/v1/80/h2c
          timeouts: {}
        - index: 2
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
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
            reason: 'Dropped Rule 2: matches[0].method.service: "(?>x)" is not a valid RE2 expression (error parsing regexp: invalid or unsupported Perl syntax: `(?>`)'
        - index: 3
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
            reason: "Dropped Rule 3: filters: ExtensionRef K is not supported"
    - key: GRPCRoute/infra/no-rules@Gateway/infra/edge
      kind: GRPCRoute
      namespace: infra
      name: no-rules
      createdAt: 0
      rules: []
  upstreams:
    - key: Service/infra/v1/80/h2c
      protocol: h2c
      endpoints: []
statuses:
  - object: GRPCRoute infra/all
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
          - 'PartiallyInvalid True UnsupportedValue: Dropped Rule 2: matches[0].method.service: "(?>x)" is not a valid RE2 expression (error parsing regexp: invalid or unsupported Perl syntax: `(?>`); Rule 3: filters: ExtensionRef K is not supported'
  - object: GRPCRoute infra/no-rules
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
events:
  - "Warning GRPCRoute infra/all PathConflict: A match in spec.rules[3] duplicates one of spec.rules[1], which takes precedence"
  - 'Warning GRPCRoute infra/all UnsupportedFilter: Dropped Rule 2: matches[0].method.service: "(?>x)" is not a valid RE2 expression (error parsing regexp: invalid or unsupported Perl syntax: `(?>`); Rule 3: filters: ExtensionRef K is not supported'
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
