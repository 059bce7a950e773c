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
              - tcp/[::]:80|*|shop.test
  virtualHosts:
    - key: tcp/[::]:80|*|shop.test
      hostname: shop.test
      routes:
        - HTTPRoute/infra/early-solver@Gateway/infra/edge
        - HTTPRoute/infra/solver@Gateway/infra/edge
        - HTTPRoute/shop/shop@Gateway/infra/edge
  routes:
    - key: HTTPRoute/infra/early-solver@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: early-solver
      createdAt: 1767225600000
      rules:
        - index: 0
          matches:
            - path:
                type: exact
                value: /.well-known/acme-challenge/early
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
    - key: HTTPRoute/infra/solver@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: solver
      createdAt: 1767398400000
      rules:
        - index: 0
          matches:
            - path:
                type: exact
                value: /.well-known/acme-challenge/late
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
    - key: HTTPRoute/shop/shop@Gateway/infra/edge
      kind: HTTPRoute
      namespace: shop
      name: shop
      createdAt: 1767312000000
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
      - name: http
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 3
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
  - object: HTTPRoute elsewhere/solver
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
          - "Accepted False HostnameConflict: Hostname shop.test belongs to routes in namespace shop. To respond to its ACME challenges, move the Certificate to the namespace of the host, or add the annotation trickstercache.org/acme-solver-namespaces: elsewhere to the Ingress or route that serves the host"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/early-solver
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
  - object: HTTPRoute infra/more-than-challenges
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
          - "Accepted False HostnameConflict: Hostname shop.test belongs to routes in namespace shop"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/solver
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
  - object: HTTPRoute shop/shop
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
  - "Warning HTTPRoute elsewhere/solver HostnameConflict: Hostname shop.test belongs to routes in namespace shop. To respond to its ACME challenges, move the Certificate to the namespace of the host, or add the annotation trickstercache.org/acme-solver-namespaces: elsewhere to the Ingress or route that serves the host"
  - "Warning HTTPRoute infra/more-than-challenges HostnameConflict: Hostname shop.test belongs to routes in namespace shop"
