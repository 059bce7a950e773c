configuration:
  listeners:
    - key: tcp/[::]:443
      address: "::"
      port: 443
      transport: tcp
      protocol: tls
      servers:
        - hostname: "*.x.test"
          listeners:
            - Gateway/infra/hostnames/wild
          tls:
            certificates:
              - Secret/infra/two
          application:
            type: http
            virtualHosts: []
        - hostname: a.x.test
          listeners:
            - Gateway/infra/hostnames/exact
          tls:
            certificates:
              - Secret/infra/one
          application:
            type: http
            virtualHosts: []
        - hostname: y.test
          listeners:
            - Gateway/infra/hostnames/apart
          tls:
            certificates:
              - Secret/infra/three
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:8443
      address: "::"
      port: 8443
      transport: tcp
      protocol: tls
      servers:
        - hostname: a.x.test
          listeners:
            - Gateway/infra/hostnames/elsewhere
          tls:
            certificates:
              - Secret/infra/one
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:9443
      address: "::"
      port: 9443
      transport: tcp
      protocol: tls
      servers:
        - hostname: a.z.test
          listeners:
            - Gateway/infra/certificates/one
          tls:
            certificates:
              - Secret/infra/wild
          application:
            type: http
            virtualHosts: []
        - hostname: b.z.test
          listeners:
            - Gateway/infra/certificates/two
          tls:
            certificates:
              - Secret/infra/exact
          application:
            type: http
            virtualHosts: []
  certificates:
    - key: Secret/infra/exact
      chain: CERT names=b.z.test pair=1
      privateKey: redacted
    - key: Secret/infra/one
      chain: CERT names=one.test pair=1
      privateKey: redacted
    - key: Secret/infra/three
      chain: CERT names=three.test pair=1
      privateKey: redacted
    - key: Secret/infra/two
      chain: CERT names=two.test pair=1
      privateKey: redacted
    - key: Secret/infra/wild
      chain: CERT names=*.z.test pair=1
      privateKey: redacted
statuses:
  - object: Gateway infra/certificates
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
      - name: one
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "OverlappingTLSConfig True OverlappingCertificates: The certificate shares *.z.test with other listeners on this port; misdirected requests get 421"
        sockets:
          - tcp/[::]:9443
      - name: two
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "OverlappingTLSConfig True OverlappingCertificates: The certificate shares b.z.test with other listeners on this port; misdirected requests get 421"
        sockets:
          - tcp/[::]:9443
    attachedListenerSets: 0
  - object: Gateway infra/hostnames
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
      - name: exact
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "OverlappingTLSConfig True OverlappingHostnames: The hostname overlaps with *.x.test of other listeners on this port; misdirected requests get 421"
        sockets:
          - tcp/[::]:443
      - name: wild
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "OverlappingTLSConfig True OverlappingHostnames: The hostname overlaps with a.x.test of other listeners on this port; misdirected requests get 421"
        sockets:
          - tcp/[::]:443
      - name: apart
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:443
      - name: elsewhere
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:8443
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
events:
  - "Warning Gateway infra/hostnames TLSSecret: Listener apart: No certificate covers y.test, so clients will reject the connection"
  - "Warning Gateway infra/hostnames TLSSecret: Listener elsewhere: No certificate covers a.x.test, so clients will reject the connection"
  - "Warning Gateway infra/hostnames TLSSecret: Listener exact: No certificate covers a.x.test, so clients will reject the connection"
  - "Warning Gateway infra/hostnames TLSSecret: Listener wild: No certificate covers *.x.test, so clients will reject the connection"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
