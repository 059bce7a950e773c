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
            - Gateway/infra/a-no-wish/http
            - Gateway/infra/b-any/http
          application:
            type: http
            virtualHosts: []
statuses:
  - object: Gateway infra/a-no-wish
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed False AddressNotAssigned: The published Service has no address yet; check that the cluster has a load balancer"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned False NotAssigned: The published Service has no address yet; check that the cluster has a load balancer"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with Gateway infra/b-any, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
    addresses: []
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
    attachedListenerSets: 0
  - object: Gateway infra/b-any
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed False AddressNotAssigned: spec.addresses: no address of type IPAddress can be assigned"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned False NotAssigned: spec.addresses: no address of type IPAddress can be assigned"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with Gateway infra/a-no-wish, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
    addresses: []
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
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
events:
  - "Warning Gateway infra/a-no-wish AddressNotAssigned: The published Service has no address yet; check that the cluster has a load balancer"
  - "Warning Gateway infra/b-any AddressNotAssigned: spec.addresses: no address of type IPAddress can be assigned"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
