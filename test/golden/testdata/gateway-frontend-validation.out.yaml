configuration:
  listeners:
    - key: tcp/[::]:1443
      address: "::"
      port: 1443
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/b-per-port/half
          tls:
            certificates:
              - Secret/infra/cert
            clientValidation:
              mode: require
              caBundle: CA one
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:2443
      address: "::"
      port: 2443
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/b-per-port/nothing-asked
          tls:
            certificates:
              - Secret/infra/cert
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:443
      address: "::"
      port: 443
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/b-per-port/default
          tls:
            certificates:
              - Secret/infra/cert
            clientValidation:
              mode: require
              caBundle: CA one
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:8001
      address: "::"
      port: 8001
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/a-invalid-default/http
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:8443
      address: "::"
      port: 8443
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/b-per-port/other
          tls:
            certificates:
              - Secret/infra/cert
            clientValidation:
              mode: require
              caBundle: CA two
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:9443
      address: "::"
      port: 9443
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/c-insecure-fallback/https
          tls:
            certificates:
              - Secret/infra/cert
            clientValidation:
              mode: insecure-fallback
              caBundle: CA of another namespace
          application:
            type: http
            virtualHosts: []
  certificates:
    - key: Secret/infra/cert
      chain: CERT names=a.test pair=1
      privateKey: redacted
statuses:
  - object: Gateway infra/a-invalid-default
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True ListenersNotValid: Listeners https are invalid, and the others are served; see the listener conditions"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs False ListenersNotResolved: Listeners https have unresolved references; see the listener conditions"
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
          - tcp/[::]:8001
      - name: https
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False NoValidCACertificate: spec.tls.frontend of the Gateway has no usable CA certificate for the port"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidCACertificateRef: spec.tls.frontend of the Gateway: ConfigMap infra/ghost does not exist"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
    attachedListenerSets: 0
  - object: Gateway infra/b-per-port
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True ListenersNotValid: Listeners missing, kind, no-grant, malformed, keyless are invalid, and the others are served; see the listener conditions"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs False ListenersNotResolved: Listeners missing, kind, no-grant, malformed, keyless, half have unresolved references; see the listener conditions"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: default
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:443
      - name: other
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:8443
      - name: missing
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False NoValidCACertificate: spec.tls.frontend of the Gateway has no usable CA certificate for the port"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidCACertificateRef: spec.tls.frontend of the Gateway: ConfigMap infra/ghost does not exist"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: kind
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False NoValidCACertificate: spec.tls.frontend of the Gateway has no usable CA certificate for the port"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - 'ResolvedRefs False InvalidCACertificateKind: spec.tls.frontend of the Gateway: Service of group "" is not supported for CA certificates; use a core ConfigMap or Secret, or a ClusterTrustBundle'
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: no-grant
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False NoValidCACertificate: spec.tls.frontend of the Gateway has no usable CA certificate for the port"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False RefNotPermitted: spec.tls.frontend of the Gateway: no ReferenceGrant in namespace web permits ConfigMap web/ca"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: malformed
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False NoValidCACertificate: spec.tls.frontend of the Gateway has no usable CA certificate for the port"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidCACertificateRef: spec.tls.frontend of the Gateway: ConfigMap infra/malformed: contains no PEM certificate"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: keyless
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False NoValidCACertificate: spec.tls.frontend of the Gateway has no usable CA certificate for the port"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidCACertificateRef: spec.tls.frontend of the Gateway: ConfigMap infra/keyless has no ca.crt"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: nothing-asked
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:2443
      - name: half
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidCACertificateRef: spec.tls.frontend of the Gateway: ConfigMap infra/ghost does not exist"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:1443
    attachedListenerSets: 0
  - object: Gateway infra/c-insecure-fallback
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "InsecureFrontendValidationMode True ConfigurationChanged: spec.tls.frontend uses AllowInsecureFallback: clients without a valid certificate are accepted"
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
          - tcp/[::]:9443
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
events:
  - "Warning Gateway infra/a-invalid-default InvalidCertificate: Listener https: spec.tls.frontend of the Gateway: ConfigMap infra/ghost does not exist"
  - "Warning Gateway infra/a-invalid-default Rejected: Listener https: spec.tls.frontend of the Gateway has no usable CA certificate for the port"
  - "Warning Gateway infra/b-per-port InvalidCertificate: Listener half: spec.tls.frontend of the Gateway: ConfigMap infra/ghost does not exist"
  - "Warning Gateway infra/b-per-port InvalidCertificate: Listener keyless: spec.tls.frontend of the Gateway: ConfigMap infra/keyless has no ca.crt"
  - 'Warning Gateway infra/b-per-port InvalidCertificate: Listener kind: spec.tls.frontend of the Gateway: Service of group "" is not supported for CA certificates; use a core ConfigMap or Secret, or a ClusterTrustBundle'
  - "Warning Gateway infra/b-per-port InvalidCertificate: Listener malformed: spec.tls.frontend of the Gateway: ConfigMap infra/malformed: contains no PEM certificate"
  - "Warning Gateway infra/b-per-port InvalidCertificate: Listener missing: spec.tls.frontend of the Gateway: ConfigMap infra/ghost does not exist"
  - "Warning Gateway infra/b-per-port InvalidCertificate: Listener no-grant: spec.tls.frontend of the Gateway: no ReferenceGrant in namespace web permits ConfigMap web/ca"
  - "Warning Gateway infra/b-per-port Rejected: Listener keyless: spec.tls.frontend of the Gateway has no usable CA certificate for the port"
  - "Warning Gateway infra/b-per-port Rejected: Listener kind: spec.tls.frontend of the Gateway has no usable CA certificate for the port"
  - "Warning Gateway infra/b-per-port Rejected: Listener malformed: spec.tls.frontend of the Gateway has no usable CA certificate for the port"
  - "Warning Gateway infra/b-per-port Rejected: Listener missing: spec.tls.frontend of the Gateway has no usable CA certificate for the port"
  - "Warning Gateway infra/b-per-port Rejected: Listener no-grant: spec.tls.frontend of the Gateway has no usable CA certificate for the port"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
