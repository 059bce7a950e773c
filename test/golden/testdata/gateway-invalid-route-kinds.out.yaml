configuration:
  listeners:
    - key: tcp/[::]:8080
      address: "::"
      port: 8080
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/some
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:8082
      address: "::"
      port: 8082
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/good
          application:
            type: http
            virtualHosts: []
statuses:
  - object: Gateway infra/edge
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs False ListenersNotResolved: Listeners none, some, group have unresolved references; see the listener conditions"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: none
        supportedKinds: ""
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidRouteKinds: allowedRoutes.kinds: protocol HTTP does not support InvalidRoute"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: some
        supportedKinds: HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidRouteKinds: allowedRoutes.kinds: protocol HTTP does not support InvalidRoute"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:8080
      - name: group
        supportedKinds: ""
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidRouteKinds: allowedRoutes.kinds: protocol HTTP does not support HTTPRoute.example.net"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: good
        supportedKinds: GRPCRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:8082
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
events:
  - "Warning Gateway infra/edge Rejected: Listener group: allowedRoutes.kinds: protocol HTTP does not support HTTPRoute.example.net"
  - "Warning Gateway infra/edge Rejected: Listener none: allowedRoutes.kinds: protocol HTTP does not support InvalidRoute"
  - "Warning Gateway infra/edge Rejected: Listener some: allowedRoutes.kinds: protocol HTTP does not support InvalidRoute"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
