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
            - Gateway/infra/some-invalid/http
          application:
            type: http
            virtualHosts: []
statuses:
  - object: Gateway infra/only-invalid
    generation: 1
    shape: gateway
    conditions:
      - "Accepted False ListenersNotValid: The Gateway has no valid listener; see the listener conditions"
      - "Programmed False Invalid: The Gateway is not served; see its Accepted condition"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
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
    attachedListenerSets: 0
  - object: Gateway infra/some-invalid
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True ListenersNotValid: Listeners bad are invalid, and the others are served; see the listener conditions"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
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
  - "Warning Gateway infra/only-invalid Rejected: Listener bad: Protocol INVALID is not supported"
  - "Warning Gateway infra/only-invalid Rejected: The Gateway has no valid listener; see the listener conditions"
  - "Warning Gateway infra/some-invalid Rejected: Listener bad: Protocol INVALID is not supported"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
