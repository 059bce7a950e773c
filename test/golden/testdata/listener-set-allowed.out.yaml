configuration:
  listeners:
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: a.test
          listeners:
            - Gateway/infra/a-default/http
          application:
            type: http
            virtualHosts: []
        - hostname: b.test
          listeners:
            - Gateway/infra/b-same/http
          application:
            type: http
            virtualHosts: []
        - hostname: c.test
          listeners:
            - Gateway/infra/c-selector/http
          application:
            type: http
            virtualHosts: []
        - hostname: d.test
          listeners:
            - Gateway/infra/d-all/http
          application:
            type: http
            virtualHosts: []
        - hostname: x.b.test
          listeners:
            - ListenerSet/infra/of-same/http
          application:
            type: http
            virtualHosts: []
        - hostname: x.c.test
          listeners:
            - ListenerSet/team/of-selector/http
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:8443
      address: "::"
      port: 8443
      transport: tcp
      protocol: http
      servers:
        - hostname: x.d.test
          listeners:
            - ListenerSet/team/of-all/http
          application:
            type: http
            virtualHosts: []
statuses:
  - object: Gateway infra/a-default
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with Gateway infra/b-same, Gateway infra/c-selector, Gateway infra/d-all, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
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
  - object: Gateway infra/b-same
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with Gateway infra/a-default, Gateway infra/c-selector, Gateway infra/d-all, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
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
    attachedListenerSets: 1
  - object: Gateway infra/c-selector
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with Gateway infra/a-default, Gateway infra/b-same, Gateway infra/d-all, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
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
    attachedListenerSets: 1
  - object: Gateway infra/d-all
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with Gateway infra/a-default, Gateway infra/b-same, Gateway infra/c-selector, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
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
    attachedListenerSets: 1
  - object: Gateway infra/e-not-accepted
    generation: 1
    shape: gateway
    conditions:
      - 'Accepted False InvalidParameters: spec.infrastructure.parametersRef: Size of group "example.net" is not supported'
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
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute infra/to-a-set-that-is-not-in
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: ListenerSet
          namespace: infra
          name: of-default
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NoMatchingParent: parentRefs: ListenerSet of-default has no listener"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: ListenerSet infra/of-default
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted False NotAllowed: spec.allowedListeners of Gateway infra/a-default does not allow ListenerSets from this namespace"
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
  - object: ListenerSet infra/of-same
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted True Accepted: The ListenerSet is accepted"
      - "Programmed True Programmed: The ListenerSet is programmed"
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
  - object: ListenerSet infra/of-selector-unlabelled
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted False NotAllowed: spec.allowedListeners of Gateway infra/c-selector does not allow ListenerSets from this namespace"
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
  - object: ListenerSet team/nothing-valid
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted False ListenersNotValid: The ListenerSet has no valid listener; see the listener conditions"
      - "Programmed False ListenersNotValid: The ListenerSet has no valid listener; see the listener conditions"
    listeners:
      - name: bad
        supportedKinds: ""
        attachedRoutes: 0
        conditions:
          - "Accepted False UnsupportedProtocol: Protocol INVALID is not supported"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
  - object: ListenerSet team/of-all
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted True ListenersNotValid: Listeners bad are invalid, and the others are served; see the listener conditions"
      - "Programmed True Programmed: The ListenerSet is programmed"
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
          - tcp/[::]:8443
      - name: bad
        supportedKinds: ""
        attachedRoutes: 0
        conditions:
          - "Accepted False UnsupportedProtocol: Protocol INVALID is not supported"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
  - object: ListenerSet team/of-not-accepted
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted False ParentNotAccepted: Gateway infra/e-not-accepted is not accepted"
      - "Programmed False ParentNotProgrammed: Gateway infra/e-not-accepted is not programmed"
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
  - object: ListenerSet team/of-same-elsewhere
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted False NotAllowed: spec.allowedListeners of Gateway infra/b-same does not allow ListenerSets from this namespace"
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
  - object: ListenerSet team/of-selector
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted True Accepted: The ListenerSet is accepted"
      - "Programmed True Programmed: The ListenerSet is programmed"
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
events:
  - 'Warning Gateway infra/e-not-accepted Rejected: spec.infrastructure.parametersRef: Size of group "example.net" is not supported'
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute infra/to-a-set-that-is-not-in Rejected: parentRefs: ListenerSet of-default has no listener"
  - "Warning ListenerSet infra/of-default Rejected: spec.allowedListeners of Gateway infra/a-default does not allow ListenerSets from this namespace"
  - "Warning ListenerSet infra/of-selector-unlabelled Rejected: spec.allowedListeners of Gateway infra/c-selector does not allow ListenerSets from this namespace"
  - "Warning ListenerSet team/nothing-valid Rejected: Listener bad: Protocol INVALID is not supported"
  - "Warning ListenerSet team/nothing-valid Rejected: The ListenerSet has no valid listener; see the listener conditions"
  - "Warning ListenerSet team/of-all Rejected: Listener bad: Protocol INVALID is not supported"
  - "Warning ListenerSet team/of-not-accepted Rejected: Gateway infra/e-not-accepted is not accepted"
  - "Warning ListenerSet team/of-same-elsewhere Rejected: spec.allowedListeners of Gateway infra/b-same does not allow ListenerSets from this namespace"
