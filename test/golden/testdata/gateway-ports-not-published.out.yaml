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
            - Gateway/ns/half/dns-tcp
          application:
            type: stream
            backends: []
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/ns/half/http
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:8080
      address: "::"
      port: 8080
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/ns/half/high
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:8081
      address: "::"
      port: 8081
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - ListenerSet/ns/more/more
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:9000
      address: "::"
      port: 9000
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/ns/unreachable/admin
          application:
            type: http
            virtualHosts: []
    - key: udp/[::]:53
      address: "::"
      port: 53
      transport: udp
      protocol: udp
      servers:
        - hostname: ""
          listeners:
            - Gateway/ns/half/dns
          application:
            type: stream
            backends: []
statuses:
  - object: Gateway ns/half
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
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: high
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False PortUnavailable: Port 8080/TCP is not reachable at the Gateway's address: Service infra/edge exposes only 80/TCP, 53/UDP; add the port to the Service"
        sockets:
          - tcp/[::]:8080
      - name: dns
        supportedKinds: UDPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - udp/[::]:53
      - name: dns-tcp
        supportedKinds: TCPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False PortUnavailable: Port 53/TCP is not reachable at the Gateway's address: Service infra/edge exposes only 80/TCP, 53/UDP; add the port to the Service"
        sockets:
          - tcp/[::]:53
    attachedListenerSets: 1
  - object: Gateway ns/unreachable
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed False ListenersNotValid: No listener of the Gateway is programmed: admin: Port 9000/TCP is not reachable at the Gateway's address: Service infra/edge exposes only 80/TCP, 53/UDP; add the port to the Service"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: admin
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False PortUnavailable: Port 9000/TCP is not reachable at the Gateway's address: Service infra/edge exposes only 80/TCP, 53/UDP; add the port to the Service"
        sockets:
          - tcp/[::]:9000
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: ListenerSet ns/more
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted True Accepted: The ListenerSet is accepted"
      - "Programmed True Programmed: The ListenerSet is programmed"
    listeners:
      - name: more
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False PortUnavailable: Port 8081/TCP is not reachable at the Gateway's address: Service infra/edge exposes only 80/TCP, 53/UDP; add the port to the Service"
        sockets:
          - tcp/[::]:8081
events:
  - "Warning Gateway ns/half PortUnavailable: Listener dns-tcp: Port 53/TCP is not reachable at the Gateway's address: Service infra/edge exposes only 80/TCP, 53/UDP; add the port to the Service"
  - "Warning Gateway ns/half PortUnavailable: Listener high: Port 8080/TCP is not reachable at the Gateway's address: Service infra/edge exposes only 80/TCP, 53/UDP; add the port to the Service"
  - "Warning Gateway ns/unreachable PortUnavailable: Listener admin: Port 9000/TCP is not reachable at the Gateway's address: Service infra/edge exposes only 80/TCP, 53/UDP; add the port to the Service"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning ListenerSet ns/more PortUnavailable: Listener more: Port 8081/TCP is not reachable at the Gateway's address: Service infra/edge exposes only 80/TCP, 53/UDP; add the port to the Service"
