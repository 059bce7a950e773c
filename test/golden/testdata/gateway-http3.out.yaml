configuration:
  listeners:
    - key: tcp/[::]:443
      address: "::"
      port: 443
      transport: tcp
      protocol: tls
      servers:
        - hostname: a.example.com
          listeners:
            - Gateway/infra/by-class/offered
          tls:
            certificates:
              - Secret/infra/wild
            http3: true
          application:
            type: http
            virtualHosts: []
        - hostname: b.example.com
          listeners:
            - Gateway/infra/opted-out/https
          tls:
            certificates:
              - Secret/infra/wild
          application:
            type: http
            virtualHosts: []
        - hostname: c.example.com
          listeners:
            - Gateway/infra/mistyped/https
          tls:
            certificates:
              - Secret/infra/wild
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:444
      address: "::"
      port: 444
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/by-class/unpublished
          tls:
            certificates:
              - Secret/infra/wild
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:445
      address: "::"
      port: 445
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/by-class/taken
          tls:
            certificates:
              - Secret/infra/wild
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:446
      address: "::"
      port: 446
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/by-class/old
          tls:
            certificates:
              - Secret/infra/wild
            parameters:
              maxVersion: TLSv1.2
          application:
            type: http
            virtualHosts: []
    - key: udp/[::]:445
      address: "::"
      port: 445
      transport: udp
      protocol: udp
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/opted-out/udp
          application:
            type: stream
            backends: []
  certificates:
    - key: Secret/infra/wild
      chain: CERT names=a.test pair=1
      privateKey: redacted
statuses:
  - object: Gateway infra/by-class
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 443/TCP with Gateway infra/mistyped, Gateway infra/opted-out, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: offered
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "trickstercache.org/HTTP3 True Offered: HTTP/3 is offered on UDP port 443"
        sockets:
          - tcp/[::]:443
      - name: unpublished
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "trickstercache.org/HTTP3 False PortUnavailable: HTTP/3 is not offered: Service infra/edge does not expose port 444/UDP"
        sockets:
          - tcp/[::]:444
      - name: taken
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "trickstercache.org/HTTP3 False ProtocolConflict: HTTP/3 is not offered: a UDP listener at this address uses port 445"
        sockets:
          - tcp/[::]:445
      - name: old
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "trickstercache.org/HTTP3 False UnsupportedValue: HTTP/3 is not offered: QUIC needs TLS 1.3, which tls.options rule out"
        sockets:
          - tcp/[::]:446
    attachedListenerSets: 0
  - object: Gateway infra/mistyped
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 443/TCP with Gateway infra/by-class, Gateway infra/opted-out, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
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
          - 'trickstercache.org/HTTP3 False UnsupportedValue: HTTP/3 is not offered: annotation trickstercache.org/http3 must be "true" or "false", not "yes"'
        sockets:
          - tcp/[::]:443
    attachedListenerSets: 0
  - object: Gateway infra/opted-out
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 443/TCP with Gateway infra/by-class, Gateway infra/mistyped, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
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
      - name: udp
        supportedKinds: UDPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - udp/[::]:445
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
events:
  - "Warning Gateway infra/by-class TLSSecret: Listener offered: No certificate covers a.example.com, so clients will reject the connection"
  - "Warning Gateway infra/mistyped TLSSecret: Listener https: No certificate covers c.example.com, so clients will reject the connection"
  - "Warning Gateway infra/opted-out TLSSecret: Listener https: No certificate covers b.example.com, so clients will reject the connection"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
