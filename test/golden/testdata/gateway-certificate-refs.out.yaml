configuration:
  listeners:
    - key: tcp/[::]:443
      address: "::"
      port: 443
      transport: tcp
      protocol: tls
      servers:
        - hostname: expired.test
          listeners:
            - Gateway/infra/edge/expired
          tls:
            certificates:
              - Secret/infra/expired
          application:
            type: http
            virtualHosts: []
        - hostname: good.test
          listeners:
            - Gateway/infra/edge/good
          tls:
            certificates:
              - Secret/infra/good
          application:
            type: http
            virtualHosts: []
        - hostname: half.test
          listeners:
            - Gateway/infra/edge/half
          tls:
            certificates:
              - Secret/infra/good
          application:
            type: http
            virtualHosts: []
        - hostname: rotten.test
          listeners:
            - Gateway/infra/edge/rotten
          tls:
            certificates:
              - Secret/infra/rotten
          application:
            type: http
            virtualHosts: []
  certificates:
    - key: Secret/infra/expired
      chain: CERT names=expired.test pair=3 expired
      privateKey: redacted
    - key: Secret/infra/good
      chain: CERT names=good.test pair=1
      privateKey: redacted
    - key: Secret/infra/rotten
      chain: CERT names=rotten.test pair=old
      privateKey: redacted
statuses:
  - object: Gateway infra/edge
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs False ListenersNotResolved: Listeners missing, group, kind, malformed, mismatch, empty, keyless, half, rotten have unresolved references; see the listener conditions"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: good
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "OverlappingTLSConfig True OverlappingCertificates: The certificate shares good.test with other listeners on this port; misdirected requests get 421"
        sockets:
          - tcp/[::]:443
      - name: missing
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidCertificateRef: tls.certificateRefs: Secret infra/ghost does not exist"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: group
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - 'ResolvedRefs False InvalidCertificateRef: tls.certificateRefs: Secret of group "example.net" is not supported for certificates; use a core Secret'
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: kind
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - 'ResolvedRefs False InvalidCertificateRef: tls.certificateRefs: ConfigMap of group "" is not supported for certificates; use a core Secret'
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: malformed
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidCertificateRef: tls.certificateRefs: Secret infra/malformed: contains no PEM certificate"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: mismatch
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidCertificateRef: tls.certificateRefs: Secret infra/mismatch: has a key that does not match the certificate"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: empty
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidCertificateRef: tls.certificateRefs: Secret infra/empty has no tls.crt"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: keyless
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidCertificateRef: tls.certificateRefs: Secret infra/keyless has no tls.key"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: expired
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:443
      - name: half
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidCertificateRef: tls.certificateRefs: Secret infra/ghost does not exist"
          - "Programmed True Programmed: The listener is programmed"
          - "OverlappingTLSConfig True OverlappingCertificates: The certificate shares good.test with other listeners on this port; misdirected requests get 421"
        sockets:
          - tcp/[::]:443
      - name: rotten
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidCertificateRef: tls.certificateRefs: Secret infra/rotten: contains no PEM certificate"
          - "Programmed True Programmed: The listener is serving the last valid certificate (pair old, in use since 2026-01-01T00:00:00Z); fix the Secret"
        sockets:
          - tcp/[::]:443
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute infra/shop
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: missing
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs False BackendNotFound: spec.rules[0].backendRefs[0]: Service infra/ghost does not exist"
events:
  - "Warning Gateway infra/edge InvalidCertificate: Listener empty: tls.certificateRefs: Secret infra/empty has no tls.crt"
  - 'Warning Gateway infra/edge InvalidCertificate: Listener group: tls.certificateRefs: Secret of group "example.net" is not supported for certificates; use a core Secret'
  - "Warning Gateway infra/edge InvalidCertificate: Listener half: tls.certificateRefs: Secret infra/ghost does not exist"
  - "Warning Gateway infra/edge InvalidCertificate: Listener keyless: tls.certificateRefs: Secret infra/keyless has no tls.key"
  - 'Warning Gateway infra/edge InvalidCertificate: Listener kind: tls.certificateRefs: ConfigMap of group "" is not supported for certificates; use a core Secret'
  - "Warning Gateway infra/edge InvalidCertificate: Listener malformed: tls.certificateRefs: Secret infra/malformed: contains no PEM certificate"
  - "Warning Gateway infra/edge InvalidCertificate: Listener mismatch: tls.certificateRefs: Secret infra/mismatch: has a key that does not match the certificate"
  - "Warning Gateway infra/edge InvalidCertificate: Listener missing: tls.certificateRefs: Secret infra/ghost does not exist"
  - "Warning Gateway infra/edge InvalidCertificate: Listener rotten: tls.certificateRefs: Secret infra/rotten: contains no PEM certificate"
  - "Warning Gateway infra/edge TLSSecret: Listener expired: Secret infra/expired: has expired"
  - "Warning Gateway infra/edge TLSSecret: Listener half: No certificate covers half.test, so clients will reject the connection"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute infra/shop ServiceNotFound: spec.rules[0].backendRefs[0]: Service infra/ghost does not exist"
