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
  - object: ListenerSet shop/partners
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted False NotAllowed: spec.allowedListeners of Gateway infra/edge does not allow ListenerSets from this namespace"
      - "Programmed False NotAllowed: The ListenerSet is not served because the Gateway does not allow it"
    listeners:
      - name: http
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
  - object: ListenerSet shop/storefront
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted False NotAllowed: spec.allowedListeners of Gateway infra/edge does not allow ListenerSets from this namespace"
      - "Programmed False NotAllowed: The ListenerSet is not served because the Gateway does not allow it"
    listeners:
      - name: http
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
events:
  - "Warning GRPCRoute infra/with-a-letter TargetNotFound: spec.parentRefs[0]: Gateway infra/egde does not exist, did you mean infra/edge?"
  - "Warning Gateway infra/of-nobody TargetNotFound: spec.gatewayClassName: GatewayClass tricster does not exist, did you mean trickster?"
  - "Normal GatewayClass /trickster Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute blog/set-that-admits TargetNotFound: spec.parentRefs[0]: Gateway shop/partners does not exist, did you mean shop/partners with kind: ListenerSet?"
  - "Warning HTTPRoute infra/gateway-as-set TargetNotFound: spec.parentRefs[0]: ListenerSet infra/edge does not exist, did you mean infra/edge with kind: Gateway?"
  - "Warning HTTPRoute shop/other-namespace TargetNotFound: spec.parentRefs[0]: Gateway default/edge does not exist, did you mean infra/edge?"
  - "Warning HTTPRoute shop/set-with-a-letter TargetNotFound: spec.parentRefs[0]: ListenerSet shop/storefrnt does not exist, did you mean shop/storefront?"
  - "Warning HTTPRoute shop/without-kind TargetNotFound: spec.parentRefs[0]: Gateway shop/storefront does not exist, did you mean shop/storefront with kind: ListenerSet?"
  - "Warning HTTPRoute shop/without-kind-and-a-letter TargetNotFound: spec.parentRefs[0]: Gateway shop/storefrnt does not exist, did you mean shop/storefront with kind: ListenerSet?"
  - "Warning HTTPRoute shop/without-namespace TargetNotFound: spec.parentRefs[0]: Gateway shop/edge does not exist, did you mean infra/edge?"
  - "Warning ListenerSet shop/partners Rejected: spec.allowedListeners of Gateway infra/edge does not allow ListenerSets from this namespace"
  - "Warning ListenerSet shop/storefront Rejected: spec.allowedListeners of Gateway infra/edge does not allow ListenerSets from this namespace"
