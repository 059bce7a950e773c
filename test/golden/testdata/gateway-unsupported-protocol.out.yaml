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
      - "Accepted False ListenersNotValid: No listener of the Gateway is valid"
      - "Programmed False Invalid: The Gateway is not accepted, so nothing of it is served"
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
          - "Conflicted False NoConflicts: The listener conflicts with no other"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is not valid, so it is not served"
        sockets: []
    attachedListenerSets: 0
  - object: Gateway infra/some-invalid
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True ListenersNotValid: Listeners bad are not valid, the others are served"
      - "Programmed True Programmed: The Gateway is served"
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
          - "Conflicted False NoConflicts: The listener conflicts with no other"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is not valid, so it is not served"
        sockets: []
      - name: http
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener conflicts with no other"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is served"
        sockets:
          - tcp/[::]:80
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
events:
  - "Warning Gateway infra/only-invalid Rejected: Listener bad: Protocol INVALID is not supported"
  - "Warning Gateway infra/only-invalid Rejected: No listener of the Gateway is valid"
  - "Warning Gateway infra/some-invalid Rejected: Listener bad: Protocol INVALID is not supported"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
