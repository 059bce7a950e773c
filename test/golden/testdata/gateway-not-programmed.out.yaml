configuration: {}
statuses:
  - object: Gateway ns/no-certificate
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed False ListenersNotValid: No listener of the Gateway is programmed: https: tls.certificateRefs: Secret ns/shop-tls does not exist"
      - "ResolvedRefs False ListenersNotResolved: Listeners https have unresolved references; see the listener conditions"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: https
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidCertificateRef: tls.certificateRefs: Secret ns/shop-tls does not exist"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
    attachedListenerSets: 0
  - object: Gateway ns/no-class
    generation: 1
    shape: gateway
    conditions:
      - "Accepted False InvalidParameters: GatewayClass broken has invalid parameters: ConfigMap ns/broken: timeuot: unknown key, did you mean timeout?"
      - "Programmed False Invalid: The Gateway is not served; see its Accepted condition"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
    addresses: []
    listeners:
      - name: http
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is not served because the Gateway is not accepted"
        sockets: []
    attachedListenerSets: 0
  - object: GatewayClass broken
    generation: 1
    conditions:
      - "Accepted False InvalidParameters: ConfigMap ns/broken: timeuot: unknown key, did you mean timeout?"
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute ns/shop
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: no-certificate
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: no-class
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NoMatchingParent: Gateway ns/no-class is not accepted: GatewayClass broken has invalid parameters: ConfigMap ns/broken: timeuot: unknown key, did you mean timeout?"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
      - parentRef:
          group: gateway.networking.k8s.io
          kind: ListenerSet
          namespace: ns
          name: set
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NoMatchingParent: Gateway ns/no-class is not accepted: GatewayClass broken has invalid parameters: ConfigMap ns/broken: timeuot: unknown key, did you mean timeout?"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: ListenerSet ns/set
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted False NotAllowed: spec.allowedListeners of Gateway ns/no-class does not allow ListenerSets from this namespace"
      - "Programmed False NotAllowed: The ListenerSet is not served because the Gateway does not allow it"
    listeners:
      - name: extra
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is not served because the Gateway is not accepted"
        sockets: []
events:
  - "Warning Gateway ns/no-certificate InvalidCertificate: Listener https: tls.certificateRefs: Secret ns/shop-tls does not exist"
  - "Warning Gateway ns/no-class Rejected: GatewayClass broken has invalid parameters: ConfigMap ns/broken: timeuot: unknown key, did you mean timeout?"
  - "Warning GatewayClass /broken InvalidParameters: ConfigMap ns/broken: timeuot: unknown key, did you mean timeout?"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute ns/shop Rejected: Gateway ns/no-class is not accepted: GatewayClass broken has invalid parameters: ConfigMap ns/broken: timeuot: unknown key, did you mean timeout?"
  - "Warning ListenerSet ns/set Rejected: spec.allowedListeners of Gateway ns/no-class does not allow ListenerSets from this namespace"
