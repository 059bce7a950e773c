configuration:
  listeners:
    - key: tcp/[::]:53
      address: "::"
      port: 53
      transport: tcp
      protocol: tcp
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/j
          application:
            type: stream
            backends: []
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: b.test
          listeners:
            - Gateway/infra/edge/e
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:8443
      address: "::"
      port: 8443
      transport: tcp
      protocol: tls
      servers:
        - hostname: l.test
          listeners:
            - Gateway/infra/edge/l
          tls:
            certificates:
              - Secret/infra/cert
          application:
            type: http
            virtualHosts: []
        - hostname: m.test
          listeners:
            - Gateway/infra/edge/m
          application:
            type: stream
            backends: []
    - key: udp/[::]:53
      address: "::"
      port: 53
      transport: udp
      protocol: udp
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/k
          application:
            type: stream
            backends: []
  certificates:
    - key: Secret/infra/cert
      chain: CERT names=g.test pair=1
      privateKey: redacted
statuses:
  - object: Gateway infra/edge
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True ListenersNotValid: Listeners a, b, c, d, f, g, h, i, n, o are invalid, and the others are served; see the listener conditions"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: a
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False ProtocolConflict: Port 8080 is also used by listener b of Gateway infra/edge with a different protocol, so neither is served"
          - "Conflicted True ProtocolConflict: Port 8080 is also used by listener b of Gateway infra/edge with a different protocol, so neither is served"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False ProtocolConflict: Port 8080 is also used by listener b of Gateway infra/edge with a different protocol, so neither is served"
        sockets: []
      - name: b
        supportedKinds: TCPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False ProtocolConflict: Port 8080 is also used by listener a of Gateway infra/edge with a different protocol, so neither is served"
          - "Conflicted True ProtocolConflict: Port 8080 is also used by listener a of Gateway infra/edge with a different protocol, so neither is served"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False ProtocolConflict: Port 8080 is also used by listener a of Gateway infra/edge with a different protocol, so neither is served"
        sockets: []
      - name: c
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False HostnameConflict: Port 80 with hostname a.test is also used by listener d of Gateway infra/edge, so neither is served"
          - "Conflicted True HostnameConflict: Port 80 with hostname a.test is also used by listener d of Gateway infra/edge, so neither is served"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False HostnameConflict: Port 80 with hostname a.test is also used by listener d of Gateway infra/edge, so neither is served"
        sockets: []
      - name: d
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False HostnameConflict: Port 80 with hostname a.test is also used by listener c of Gateway infra/edge, so neither is served"
          - "Conflicted True HostnameConflict: Port 80 with hostname a.test is also used by listener c of Gateway infra/edge, so neither is served"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False HostnameConflict: Port 80 with hostname a.test is also used by listener c of Gateway infra/edge, so neither is served"
        sockets: []
      - name: e
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: f
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False ProtocolConflict: Port 443 is also used by listener g of Gateway infra/edge with a different protocol, so neither is served"
          - "Conflicted True ProtocolConflict: Port 443 is also used by listener g of Gateway infra/edge with a different protocol, so neither is served"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False ProtocolConflict: Port 443 is also used by listener g of Gateway infra/edge with a different protocol, so neither is served"
        sockets: []
      - name: g
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False ProtocolConflict: Port 443 is also used by listener f of Gateway infra/edge with a different protocol, so neither is served"
          - "Conflicted True ProtocolConflict: Port 443 is also used by listener f of Gateway infra/edge with a different protocol, so neither is served"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False ProtocolConflict: Port 443 is also used by listener f of Gateway infra/edge with a different protocol, so neither is served"
        sockets: []
      - name: h
        supportedKinds: TCPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False HostnameConflict: Port 9000 is also used by listener i of Gateway infra/edge, so neither is served"
          - "Conflicted True HostnameConflict: Port 9000 is also used by listener i of Gateway infra/edge, so neither is served"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False HostnameConflict: Port 9000 is also used by listener i of Gateway infra/edge, so neither is served"
        sockets: []
      - name: i
        supportedKinds: TCPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False HostnameConflict: Port 9000 is also used by listener h of Gateway infra/edge, so neither is served"
          - "Conflicted True HostnameConflict: Port 9000 is also used by listener h of Gateway infra/edge, so neither is served"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False HostnameConflict: Port 9000 is also used by listener h of Gateway infra/edge, so neither is served"
        sockets: []
      - name: j
        supportedKinds: TCPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:53
      - name: k
        supportedKinds: UDPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - udp/[::]:53
      - name: l
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:8443
      - name: m
        supportedKinds: TLSRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:8443
      - name: n
        supportedKinds: TLSRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False HostnameConflict: Port 8443 with hostname n.test is also used by listener o of Gateway infra/edge, so neither is served"
          - "Conflicted True HostnameConflict: Port 8443 with hostname n.test is also used by listener o of Gateway infra/edge, so neither is served"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False HostnameConflict: Port 8443 with hostname n.test is also used by listener o of Gateway infra/edge, so neither is served"
        sockets: []
      - name: o
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False HostnameConflict: Port 8443 with hostname n.test is also used by listener n of Gateway infra/edge, so neither is served"
          - "Conflicted True HostnameConflict: Port 8443 with hostname n.test is also used by listener n of Gateway infra/edge, so neither is served"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False HostnameConflict: Port 8443 with hostname n.test is also used by listener n of Gateway infra/edge, so neither is served"
        sockets: []
    attachedListenerSets: 0
  - object: Gateway infra/nothing-left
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
      - name: a
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False HostnameConflict: Port 81 with hostname * is also used by listener b of Gateway infra/nothing-left, so neither is served"
          - "Conflicted True HostnameConflict: Port 81 with hostname * is also used by listener b of Gateway infra/nothing-left, so neither is served"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False HostnameConflict: Port 81 with hostname * is also used by listener b of Gateway infra/nothing-left, so neither is served"
        sockets: []
      - name: b
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False HostnameConflict: Port 81 with hostname * is also used by listener a of Gateway infra/nothing-left, so neither is served"
          - "Conflicted True HostnameConflict: Port 81 with hostname * is also used by listener a of Gateway infra/nothing-left, so neither is served"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False HostnameConflict: Port 81 with hostname * is also used by listener a of Gateway infra/nothing-left, so neither is served"
        sockets: []
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
events:
  - "Warning Gateway infra/edge HostnameConflict: Listener c: Port 80 with hostname a.test is also used by listener d of Gateway infra/edge, so neither is served"
  - "Warning Gateway infra/edge HostnameConflict: Listener d: Port 80 with hostname a.test is also used by listener c of Gateway infra/edge, so neither is served"
  - "Warning Gateway infra/edge HostnameConflict: Listener h: Port 9000 is also used by listener i of Gateway infra/edge, so neither is served"
  - "Warning Gateway infra/edge HostnameConflict: Listener i: Port 9000 is also used by listener h of Gateway infra/edge, so neither is served"
  - "Warning Gateway infra/edge HostnameConflict: Listener n: Port 8443 with hostname n.test is also used by listener o of Gateway infra/edge, so neither is served"
  - "Warning Gateway infra/edge HostnameConflict: Listener o: Port 8443 with hostname n.test is also used by listener n of Gateway infra/edge, so neither is served"
  - "Warning Gateway infra/edge ProtocolConflict: Listener a: Port 8080 is also used by listener b of Gateway infra/edge with a different protocol, so neither is served"
  - "Warning Gateway infra/edge ProtocolConflict: Listener b: Port 8080 is also used by listener a of Gateway infra/edge with a different protocol, so neither is served"
  - "Warning Gateway infra/edge ProtocolConflict: Listener f: Port 443 is also used by listener g of Gateway infra/edge with a different protocol, so neither is served"
  - "Warning Gateway infra/edge ProtocolConflict: Listener g: Port 443 is also used by listener f of Gateway infra/edge with a different protocol, so neither is served"
  - "Warning Gateway infra/edge TLSSecret: Listener l: No certificate covers l.test, so clients will reject the connection"
  - "Warning Gateway infra/nothing-left HostnameConflict: Listener a: Port 81 with hostname * is also used by listener b of Gateway infra/nothing-left, so neither is served"
  - "Warning Gateway infra/nothing-left HostnameConflict: Listener b: Port 81 with hostname * is also used by listener a of Gateway infra/nothing-left, so neither is served"
  - "Warning Gateway infra/nothing-left Rejected: The Gateway has no valid listener; see the listener conditions"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
