configuration:
  listeners:
    - key: tcp/[::]:443
      address: "::"
      port: 443
      transport: tcp
      protocol: tls
      servers:
        - hostname: a.test
          listeners:
            - Gateway/infra/edge/to-all
          tls:
            certificates:
              - Secret/all/cert
          application:
            type: http
            virtualHosts: []
        - hostname: b.test
          listeners:
            - Gateway/infra/edge/to-one
          tls:
            certificates:
              - Secret/one/cert
          application:
            type: http
            virtualHosts: []
  certificates:
    - key: Secret/all/cert
      chain: CERT names=a.test pair=1
      privateKey: redacted
    - key: Secret/one/cert
      chain: CERT names=b.test pair=1
      privateKey: redacted
statuses:
  - object: Gateway infra/edge
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs False ListenersNotResolved: Listeners to-another, no-grant, no-secret, near-misses have unresolved references; see the listener conditions"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: to-all
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:443
      - name: to-one
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:443
      - name: to-another
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False RefNotPermitted: tls.certificateRefs: no ReferenceGrant in namespace another permits Secret another/cert"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: no-grant
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False RefNotPermitted: tls.certificateRefs: no ReferenceGrant in namespace closed permits Secret closed/cert"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: no-secret
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False RefNotPermitted: tls.certificateRefs: no ReferenceGrant in namespace closed permits Secret closed/ghost"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: near-misses
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False RefNotPermitted: tls.certificateRefs: no ReferenceGrant in namespace near permits Secret near/cert"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
events:
  - "Warning Gateway infra/edge InvalidCertificate: Listener near-misses: tls.certificateRefs: no ReferenceGrant in namespace near permits Secret near/cert"
  - "Warning Gateway infra/edge InvalidCertificate: Listener no-grant: tls.certificateRefs: no ReferenceGrant in namespace closed permits Secret closed/cert"
  - "Warning Gateway infra/edge InvalidCertificate: Listener no-secret: tls.certificateRefs: no ReferenceGrant in namespace closed permits Secret closed/ghost"
  - "Warning Gateway infra/edge InvalidCertificate: Listener to-another: tls.certificateRefs: no ReferenceGrant in namespace another permits Secret another/cert"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
