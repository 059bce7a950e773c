configuration:
  listeners:
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: "*.example.test"
          listeners:
            - Gateway/infra/edge/wild
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*.example.test|*.deep.example.test
              - tcp/[::]:80|*.example.test|*.example.test
              - tcp/[::]:80|*.example.test|a.example.test
    - key: tcp/[::]:8080
      address: "::"
      port: 8080
      transport: tcp
      protocol: http
      servers:
        - hostname: app.example.test
          listeners:
            - Gateway/infra/edge/exact
          application:
            type: http
            virtualHosts:
              - tcp/[::]:8080|app.example.test|app.example.test
  virtualHosts:
    - key: tcp/[::]:8080|app.example.test|app.example.test
      hostname: app.example.test
      routes:
        - HTTPRoute/infra/catch-all@Gateway/infra/edge
        - HTTPRoute/infra/wider@Gateway/infra/edge
    - key: tcp/[::]:80|*.example.test|*.deep.example.test
      hostname: "*.deep.example.test"
      routes:
        - HTTPRoute/infra/several@Gateway/infra/edge
    - key: tcp/[::]:80|*.example.test|*.example.test
      hostname: "*.example.test"
      routes:
        - HTTPRoute/infra/catch-all@Gateway/infra/edge
        - HTTPRoute/infra/several@Gateway/infra/edge
        - HTTPRoute/infra/wider@Gateway/infra/edge
      precedence:
        - - HTTPRoute/infra/catch-all@Gateway/infra/edge
          - HTTPRoute/infra/several@Gateway/infra/edge
        - - HTTPRoute/infra/wider@Gateway/infra/edge
    - key: tcp/[::]:80|*.example.test|a.example.test
      hostname: a.example.test
      routes:
        - HTTPRoute/infra/several@Gateway/infra/edge
  routes:
    - key: HTTPRoute/infra/catch-all@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: catch-all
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
    - key: HTTPRoute/infra/several@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: several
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
    - key: HTTPRoute/infra/wider@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: wider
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
      - name: wild
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 3
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: exact
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 2
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:8080
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute infra/apex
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
          - "Accepted False NoMatchingListenerHostname: No hostname in spec.hostnames (example.test) matches a listener of the parent"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/catch-all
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
  - object: HTTPRoute infra/several
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: wild
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/wider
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
  - "Warning HTTPRoute infra/apex Rejected: No hostname in spec.hostnames (example.test) matches a listener of the parent"
  - "Warning HTTPRoute infra/several PathConflict: A match in spec.rules[0] duplicates one of the older HTTPRoute infra/catch-all on host *.example.test, which takes precedence"
  - "Warning HTTPRoute infra/wider PathConflict: A match in spec.rules[0] duplicates one of the older HTTPRoute infra/catch-all on host app.example.test, which takes precedence"
