configuration:
  listeners:
    - key: tcp/[::]:443
      address: "::"
      port: 443
      transport: tcp
      protocol: tls
      servers:
        - hostname: closed.test
          listeners:
            - Gateway/infra/edge/closed
          tls:
            certificates:
              - Secret/infra/cert
            clientValidation:
              mode: require
              caBundle: CA one
          application:
            type: http
            virtualHosts: []
        - hostname: open.test
          listeners:
            - Gateway/infra/edge/open
          tls:
            certificates:
              - Secret/infra/cert
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/ghost/http
          application:
            type: http
            virtualHosts: []
  certificates:
    - key: Secret/infra/cert
      chain: CERT names=a.test pair=1
      privateKey: redacted
statuses:
  - object: Gateway infra/edge
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True ListenersNotValid: Listeners no-ca are invalid, and the others are served; see the listener conditions"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs False ListenersNotResolved: Listeners no-ca have unresolved references; see the listener conditions"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: open
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "OverlappingTLSConfig True OverlappingCertificates: The certificate shares a.test with other listeners on this port; misdirected requests get 421"
        sockets:
          - tcp/[::]:443
      - name: closed
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "OverlappingTLSConfig True OverlappingCertificates: The certificate shares a.test with other listeners on this port; misdirected requests get 421"
        sockets:
          - tcp/[::]:443
      - name: no-ca
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False NoValidCACertificate: tls.frontendValidation has no usable CA certificate for the port"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidCACertificateRef: tls.frontendValidation: ConfigMap infra/ghost does not exist"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
    attachedListenerSets: 0
  - object: Gateway infra/ghost
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs False InvalidClientCertificateRef: spec.backendTLS.clientCertificateRef: Secret infra/ghost does not exist"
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
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
events:
  - "Warning Gateway infra/edge InvalidCertificate: Listener no-ca: tls.frontendValidation: ConfigMap infra/ghost does not exist"
  - "Warning Gateway infra/edge Rejected: Listener no-ca: tls.frontendValidation has no usable CA certificate for the port"
  - "Warning Gateway infra/edge TLSSecret: Listener closed: No certificate covers closed.test, so clients will reject the connection"
  - "Warning Gateway infra/edge TLSSecret: Listener open: No certificate covers open.test, so clients will reject the connection"
  - "Warning Gateway infra/ghost InvalidCertificate: spec.backendTLS.clientCertificateRef: Secret infra/ghost does not exist"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
