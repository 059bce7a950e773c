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
  virtualHosts:
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/infra/all@Gateway/infra/edge
  routes:
    - key: HTTPRoute/infra/all@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: all
      createdAt: 0
      rules:
        - index: 0
          name: named
          matches:
            - path:
                type: exact
                value: /exact/
              headers: []
              queryParams: []
            - path:
                type: prefix
                value: /prefix
              headers: []
              queryParams: []
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
            - path:
                type: regex
                value: /v[0-9]+/.*
              headers: []
              queryParams: []
            - path:
                type: prefix
                value: ""
              method: POST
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
                value: ""
              headers:
                - name: version
                  type: exact
                  value: two
                - name: x-team
                  type: regex
                  value: red|blue
              queryParams:
                - name: Animal
                  type: exact
                  value: whale
                - name: animal
                  type: regex
                  value: d.*
            - path:
                type: prefix
                value: ""
              headers:
                - name: x-ids
                  type: exact
                  value: 1,2
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/v1/80
          timeouts: {}
        - index: 2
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
        attachedRoutes: 1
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
  - object: HTTPRoute infra/all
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
  - "Warning HTTPRoute infra/all PathConflict: A match in spec.rules[2] duplicates one of spec.rules[0], which takes precedence"
