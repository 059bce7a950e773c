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
            virtualHosts: []
    - key: tcp/[::]:9001
      address: "::"
      port: 9001
      transport: tcp
      protocol: tcp
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/p1
          application:
            type: stream
            route: TCPRoute/infra/by-port
            backends:
              - weight: 1
                filters: []
                upstream: Service/infra/v1/80/relay
    - key: tcp/[::]:9002
      address: "::"
      port: 9002
      transport: tcp
      protocol: tcp
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/p2
          application:
            type: stream
            route: TCPRoute/infra/by-section
            backends:
              - weight: 7
                filters: []
                upstream: Service/infra/v1/80/relay
              - weight: 3
                filters: []
                refusal:
                  status: 500
                  reason: "spec.rules[0].backendRefs[1]: Service infra/ghost does not exist"
    - key: tcp/[::]:9003
      address: "::"
      port: 9003
      transport: tcp
      protocol: tcp
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/idle
          application:
            type: stream
            backends: []
    - key: udp/[::]:53
      address: "::"
      port: 53
      transport: udp
      protocol: udp
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/dns
          application:
            type: stream
            route: UDPRoute/infra/dns
            backends:
              - weight: 1
                filters: []
                upstream: Service/infra/dns/53/relay/udp
  upstreams:
    - key: Service/infra/dns/53/relay/udp
      protocol: stream
      endpoints:
        - address: 10.0.0.1
          port: 5353
    - key: Service/infra/v1/80/relay
      protocol: stream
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
      - name: p1
        supportedKinds: TCPRoute
        attachedRoutes: 2
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:9001
      - name: p2
        supportedKinds: TCPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:9002
      - name: dns
        supportedKinds: UDPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - udp/[::]:53
      - name: http
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: idle
        supportedKinds: TCPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:9003
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: TCPRoute infra/by-port
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          port: 9001
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TCPRoute infra/by-section
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: p2
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs False BackendNotFound: spec.rules[0].backendRefs[1]: Service infra/ghost does not exist"
  - object: TCPRoute infra/neither
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: p1
          port: 9002
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NoMatchingParent: parentRefs: Gateway edge has no listener with name p1 and port 9002"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TCPRoute infra/to-http
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: http
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NotAllowedByListeners: parentRefs: the protocol and allowedRoutes.kinds of listeners http allow GRPCRoutes and HTTPRoutes, not TCPRoutes"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TCPRoute other/newer
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: p1
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: UDPRoute infra/dns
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
  - "Warning TCPRoute infra/by-section ServiceNotFound: spec.rules[0].backendRefs[1]: Service infra/ghost does not exist"
  - "Warning TCPRoute infra/neither Rejected: parentRefs: Gateway edge has no listener with name p1 and port 9002"
  - "Warning TCPRoute infra/to-http Rejected: parentRefs: the protocol and allowedRoutes.kinds of listeners http allow GRPCRoutes and HTTPRoutes, not TCPRoutes"
  - "Warning TCPRoute other/newer RouteConflict: The older TCPRoute infra/by-port receives all connections on listener p1 of Gateway infra/edge; this route receives none"
