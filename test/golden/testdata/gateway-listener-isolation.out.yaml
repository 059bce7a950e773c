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
            - Gateway/infra/edge/any
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|*
        - hostname: "*.example.test"
          listeners:
            - Gateway/infra/edge/w1
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*.example.test|*.example.test
        - hostname: "*.foo.example.test"
          listeners:
            - Gateway/infra/edge/w2
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*.foo.example.test|*.foo.example.test
        - hostname: abc.foo.example.test
          listeners:
            - Gateway/infra/edge/one
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|abc.foo.example.test|abc.foo.example.test
  virtualHosts:
    - key: tcp/[::]:80|*.example.test|*.example.test
      hostname: "*.example.test"
      routes:
        - HTTPRoute/infra/w1@Gateway/infra/edge
    - key: tcp/[::]:80|*.foo.example.test|*.foo.example.test
      hostname: "*.foo.example.test"
      routes:
        - HTTPRoute/infra/w2@Gateway/infra/edge
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/infra/any@Gateway/infra/edge
    - key: tcp/[::]:80|abc.foo.example.test|abc.foo.example.test
      hostname: abc.foo.example.test
      routes:
        - HTTPRoute/infra/one@Gateway/infra/edge
  routes:
    - key: HTTPRoute/infra/any@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: any
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /any
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
    - key: HTTPRoute/infra/one@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: one
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /one
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
    - key: HTTPRoute/infra/w1@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: w1
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /w1
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
    - key: HTTPRoute/infra/w2@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: w2
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /w2
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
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
      - name: any
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: w1
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: w2
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: one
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
  - object: HTTPRoute infra/any
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: any
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/one
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: one
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/w1
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: w1
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/w2
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: w2
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
