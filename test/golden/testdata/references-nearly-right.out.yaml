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
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
    attachedListenerSets: 0
  - object: GatewayClass trickster
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
events:
  - "Warning GRPCRoute infra/with-a-letter TargetNotFound: spec.parentRefs[0]: Gateway infra/egde does not exist, did you mean infra/edge?"
  - "Warning Gateway infra/of-nobody TargetNotFound: spec.gatewayClassName: GatewayClass tricster does not exist, did you mean trickster?"
  - "Normal GatewayClass /trickster Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute shop/other-namespace TargetNotFound: spec.parentRefs[0]: Gateway default/edge does not exist, did you mean infra/edge?"
  - "Warning HTTPRoute shop/without-namespace TargetNotFound: spec.parentRefs[0]: Gateway shop/edge does not exist, did you mean infra/edge?"
