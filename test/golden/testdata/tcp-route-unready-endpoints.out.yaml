configuration:
  listeners:
    - key: tcp/[::]:53
      address: "::"
      port: 53
      transport: tcp
      protocol: tcp
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/tcp
          application:
            type: stream
            route: TCPRoute/infra/dns
            backends:
              - weight: 1
                filters: []
                upstream: Service/infra/dns/53/relay
    - key: udp/[::]:53
      address: "::"
      port: 53
      transport: udp
      protocol: udp
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/udp
          application:
            type: stream
            route: UDPRoute/infra/dns
            backends:
              - weight: 1
                filters: []
                upstream: Service/infra/dns/53/relay/udp
  upstreams:
    - key: Service/infra/dns/53/relay
      protocol: stream
      unreadyAddresses:
        - 10.0.0.2
        - 10.0.0.3
      endpoints:
        - address: 10.0.0.1
          port: 53
    - key: Service/infra/dns/53/relay/udp
      protocol: stream
      endpoints:
        - address: 10.0.0.1
          port: 53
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
      - name: tcp
        supportedKinds: TCPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:53
      - name: udp
        supportedKinds: UDPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - udp/[::]:53
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: TCPRoute infra/dns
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
