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
              - tcp/[::]:80|*|grpc.apart
              - tcp/[::]:80|*|one.apart
              - tcp/[::]:80|*|two.apart
    - key: tcp/[::]:8080
      address: "::"
      port: 8080
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/alt
          application:
            type: http
            virtualHosts:
              - tcp/[::]:8080|*|a.test
              - tcp/[::]:8080|*|grpc.apart
              - tcp/[::]:8080|*|one.apart
              - tcp/[::]:8080|*|two.apart
  virtualHosts:
    - key: tcp/[::]:8080|*|a.test
      hostname: a.test
      routes:
        - HTTPRoute/infra/older@Gateway/infra/edge
    - key: tcp/[::]:8080|*|grpc.apart
      hostname: grpc.apart
      routes:
        - GRPCRoute/infra/apart@Gateway/infra/edge
    - key: tcp/[::]:8080|*|one.apart
      hostname: one.apart
      routes:
        - GRPCRoute/infra/same-name@Gateway/infra/edge
    - key: tcp/[::]:8080|*|two.apart
      hostname: two.apart
      routes:
        - HTTPRoute/infra/same-name@Gateway/infra/edge
    - key: tcp/[::]:80|*|a.test
      hostname: a.test
      routes:
        - HTTPRoute/infra/older@Gateway/infra/edge
    - key: tcp/[::]:80|*|grpc.apart
      hostname: grpc.apart
      routes:
        - GRPCRoute/infra/apart@Gateway/infra/edge
    - key: tcp/[::]:80|*|one.apart
      hostname: one.apart
      routes:
        - GRPCRoute/infra/same-name@Gateway/infra/edge
    - key: tcp/[::]:80|*|two.apart
      hostname: two.apart
      routes:
        - HTTPRoute/infra/same-name@Gateway/infra/edge
  routes:
    - key: GRPCRoute/infra/apart@Gateway/infra/edge
      kind: GRPCRoute
      namespace: infra
      name: apart
      createdAt: 1767398400000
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
    - key: GRPCRoute/infra/same-name@Gateway/infra/edge
      kind: GRPCRoute
      namespace: infra
      name: same-name
      createdAt: 1767571200000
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
    - key: HTTPRoute/infra/older@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: older
      createdAt: 1767225600000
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
    - key: HTTPRoute/infra/same-name@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: same-name
      createdAt: 1767571200000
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
  - object: GRPCRoute infra/apart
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
  - object: GRPCRoute infra/newer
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
          - "Accepted False RouteConflict: Hostname *.test is already served by HTTPRoute infra/older; set allow_mixed_routes: true in the GatewayClass parameters to serve both route kinds"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: GRPCRoute infra/same-name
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
        attachedRoutes: 4
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: alt
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 4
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
  - object: HTTPRoute infra/newest
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: alt
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False RouteConflict: Hostname grpc.apart is already served by GRPCRoute infra/apart; set allow_mixed_routes: true in the GatewayClass parameters to serve both route kinds"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/older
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
  - object: HTTPRoute infra/same-name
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
  - "Warning GRPCRoute infra/newer RouteConflict: Hostname *.test is already served by HTTPRoute infra/older; set allow_mixed_routes: true in the GatewayClass parameters to serve both route kinds"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute infra/newest RouteConflict: Hostname grpc.apart is already served by GRPCRoute infra/apart; set allow_mixed_routes: true in the GatewayClass parameters to serve both route kinds"
