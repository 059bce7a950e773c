configuration:
  listeners:
    - key: tcp/[::]:443
      address: "::"
      port: 443
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/staff/https
          tls:
            certificates:
              - Secret/shop/client
            clientValidation:
              mode: require
              caBundle: CA staff
          application:
            type: http
            virtualHosts: []
  certificates:
    - key: Secret/shop/client
      chain: CERT names=a.test pair=1
      privateKey: redacted
statuses:
  - object: Gateway shop/gone
    generation: 1
    shape: gateway
    conditions:
      - "Accepted False ListenersNotValid: The Gateway has no valid listener; see the listener conditions"
      - "Programmed False Invalid: The Gateway is not served; see its Accepted condition"
      - "ResolvedRefs False ListenersNotResolved: Listeners https have unresolved references; see the listener conditions"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: https
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False NoValidCACertificate: spec.tls.frontend of the Gateway has no usable CA certificate for the port"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidCACertificateRef: spec.tls.frontend of the Gateway: ClusterTrustBundle gone does not exist"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
    attachedListenerSets: 0
  - object: Gateway shop/staff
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
      - name: https
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:443
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
events:
  - "Warning Gateway shop/gone InvalidCertificate: Listener https: spec.tls.frontend of the Gateway: ClusterTrustBundle gone does not exist"
  - "Warning Gateway shop/gone Rejected: Listener https: spec.tls.frontend of the Gateway has no usable CA certificate for the port"
  - "Warning Gateway shop/gone Rejected: The Gateway has no valid listener; see the listener conditions"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
