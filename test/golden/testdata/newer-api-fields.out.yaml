configuration:
  listeners:
    - key: tcp/[::]:5432
      address: "::"
      port: 5432
      transport: tcp
      protocol: tcp
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/tcp
          application:
            type: stream
            route: TCPRoute/infra/bytes
            backends: []
    - key: tcp/[::]:8080
      address: "::"
      port: 8080
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/frontend/http
          application:
            type: http
            virtualHosts: []
statuses:
  - object: BackendTLSPolicy infra/pinned
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: spec.validation.pins is not supported"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: GRPCRoute infra/rpc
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
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
          - "PartiallyInvalid True UnsupportedValue: Dropped Rule 0: matches[0].method.version is not supported"
  - object: Gateway infra/edge
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True ListenersNotValid: Listeners http, routes, tls are not valid, the others are served"
      - "Programmed True Programmed: The Gateway is served"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: http
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 2
        conditions:
          - "Accepted False UnsupportedValue: colour is not supported"
          - "Conflicted False NoConflicts: The listener conflicts with no other"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is not valid, so it is not served"
        sockets: []
      - name: tcp
        supportedKinds: TCPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener conflicts with no other"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is served"
        sockets:
          - tcp/[::]:5432
      - name: routes
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False UnsupportedValue: allowedRoutes.signedBy is not supported"
          - "Conflicted False NoConflicts: The listener conflicts with no other"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is not valid, so it is not served"
        sockets: []
      - name: tls
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False UnsupportedValue: tls.smartCard is not supported"
          - "Conflicted False NoConflicts: The listener conflicts with no other"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is not valid, so it is not served"
        sockets: []
    attachedListenerSets: 0
  - object: Gateway infra/frontend
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True ListenersNotValid: Listeners https are not valid, the others are served"
      - "Programmed True Programmed: The Gateway is served"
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
          - "Conflicted False NoConflicts: The listener conflicts with no other"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is served"
        sockets:
          - tcp/[::]:8080
      - name: https
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False UnsupportedValue: spec.tls of the Gateway: frontend.default.smartCard is not supported"
          - "Conflicted False NoConflicts: The listener conflicts with no other"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is not valid, so it is not served"
        sockets: []
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute infra/all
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
          - "Accepted False UnsupportedValue: Rule 0: matches[0].cookies is not supported"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/some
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
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs False RefNotPermitted: spec.rules[5].backendRefs[0]: no ReferenceGrant in namespace other permits Service other/lent; spec.rules[6].backendRefs[0]: Service infra/secure port 443: BackendTLSPolicy infra/pinned: spec.validation.pins is not supported"
          - "PartiallyInvalid True UnsupportedValue: Dropped Rule 1: matches[0].cookies is not supported; Rule 2: matches[0].headers[0].unless is not supported; Rule 3: filters[0].externalAuth.required is not supported; Rule 4: backendRefs[0].filters[0].requestHeaderModifier.rename is not supported"
  - object: ListenerSet infra/kept-out
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted False NotAllowed: spec.allowedListeners of Gateway infra/edge does not allow ListenerSets of this namespace"
      - "Programmed False NotAllowed: The ListenerSet is not allowed, so it is not served"
    listeners:
      - name: http
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener conflicts with no other"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is not valid, so it is not served"
        sockets: []
  - object: TCPRoute infra/bytes
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: tcp
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False UnsupportedValue: Rule 0: matches is not supported"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TricksterCachePolicy infra/later
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: infra
          name: some
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: Requests are served as the policy says"
          - "ResolvedRefs True ResolvedRefs: All names in the policy are configured"
  - object: XBackendTrafficPolicy infra/later
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
events:
  - "Warning BackendTLSPolicy infra/pinned Invalid: spec.validation.pins is not supported"
  - "Warning GRPCRoute infra/rpc UnsupportedFilter: Dropped Rule 0: matches[0].method.version is not supported"
  - "Warning Gateway infra/edge Rejected: Listener http: colour is not supported"
  - "Warning Gateway infra/edge Rejected: Listener routes: allowedRoutes.signedBy is not supported"
  - "Warning Gateway infra/edge Rejected: Listener tls: tls.smartCard is not supported"
  - "Warning Gateway infra/edge UnsupportedField: This version does not know spec.colour: what is asked for there is not done"
  - "Warning Gateway infra/frontend Rejected: Listener https: spec.tls of the Gateway: frontend.default.smartCard is not supported"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning GatewayClass /lab UnsupportedField: This version does not know spec.colour: what is asked for there is not done"
  - "Warning HTTPRoute infra/all UnsupportedFilter: Dropped Rule 0: matches[0].cookies is not supported"
  - "Warning HTTPRoute infra/some Rejected: spec.rules[5].backendRefs[0]: no ReferenceGrant in namespace other permits Service other/lent; spec.rules[6].backendRefs[0]: Service infra/secure port 443: BackendTLSPolicy infra/pinned: spec.validation.pins is not supported"
  - "Warning HTTPRoute infra/some UnsupportedField: This version does not know spec.rules[0].sessionPersistence.idleTimeout: what is asked for there is not done"
  - "Warning HTTPRoute infra/some UnsupportedFilter: Dropped Rule 1: matches[0].cookies is not supported; Rule 2: matches[0].headers[0].unless is not supported; Rule 3: filters[0].externalAuth.required is not supported; Rule 4: backendRefs[0].filters[0].requestHeaderModifier.rename is not supported"
  - "Warning ListenerSet infra/kept-out Rejected: spec.allowedListeners of Gateway infra/edge does not allow ListenerSets of this namespace"
  - "Warning TCPRoute infra/bytes UnsupportedFilter: Dropped Rule 0: matches is not supported"
  - "Warning TricksterCachePolicy infra/later UnsupportedField: This version does not know spec.colour: what is asked for there is not done"
  - "Warning XBackendTrafficPolicy infra/later UnsupportedField: This version does not know spec.colour: what is asked for there is not done"
