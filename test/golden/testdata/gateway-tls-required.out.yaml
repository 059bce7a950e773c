configuration:
  listeners:
    - key: tcp/[::]:443
      address: "::"
      port: 443
      transport: tcp
      protocol: tls
      servers:
        - hostname: e.test
          listeners:
            - Gateway/infra/edge/good
          tls:
            certificates:
              - Secret/infra/cert
          application:
            type: http
            virtualHosts: []
  certificates:
    - key: Secret/infra/cert
      chain: CERT names=e.test pair=1
      privateKey: redacted
statuses:
  - object: Gateway infra/edge
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True ListenersNotValid: Listeners no-tls, passthrough, options, alpn, empty-alpn, http-with-tls are invalid, and the others are served; see the listener conditions"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs False ListenersNotResolved: Listeners no-certificate have unresolved references; see the listener conditions"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: no-tls
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False UnsupportedValue: tls is required with protocol HTTPS"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: passthrough
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False UnsupportedValue: tls.mode Passthrough is not allowed with protocol HTTPS; use protocol TLS"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: no-certificate
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidCertificateRef: tls.certificateRefs is empty; add a Secret with the certificate"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: options
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - 'Accepted False UnsupportedValue: tls.options: "example.net/min-version" is not supported'
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: alpn
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - 'Accepted False UnsupportedValue: tls.options: "trickstercache.org/alpn" is not allowed with protocol HTTPS; use protocol TLS'
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: empty-alpn
        supportedKinds: TLSRoute
        attachedRoutes: 0
        conditions:
          - 'Accepted False UnsupportedValue: tls.options: "trickstercache.org/alpn" must be protocol names separated by commas, such as "postgresql", not "a,"'
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: http-with-tls
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False UnsupportedValue: tls must not be set with protocol HTTP"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: good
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
  - "Warning Gateway infra/edge InvalidCertificate: Listener no-certificate: tls.certificateRefs is empty; add a Secret with the certificate"
  - 'Warning Gateway infra/edge Rejected: Listener alpn: tls.options: "trickstercache.org/alpn" is not allowed with protocol HTTPS; use protocol TLS'
  - 'Warning Gateway infra/edge Rejected: Listener empty-alpn: tls.options: "trickstercache.org/alpn" must be protocol names separated by commas, such as "postgresql", not "a,"'
  - "Warning Gateway infra/edge Rejected: Listener http-with-tls: tls must not be set with protocol HTTP"
  - "Warning Gateway infra/edge Rejected: Listener no-tls: tls is required with protocol HTTPS"
  - 'Warning Gateway infra/edge Rejected: Listener options: tls.options: "example.net/min-version" is not supported'
  - "Warning Gateway infra/edge Rejected: Listener passthrough: tls.mode Passthrough is not allowed with protocol HTTPS; use protocol TLS"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
