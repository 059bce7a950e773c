configuration:
  listeners:
    - key: tcp/[::]:443
      address: "::"
      port: 443
      transport: tcp
      protocol: tls
      servers:
        - hostname: shop.test
          listeners:
            - Gateway/red/older/tls
            - Gateway/red/same-namespace/tls
          tls:
            certificates:
              - Secret/red/one
          application:
            type: http
            virtualHosts:
              - tcp/[::]:443|shop.test|shop.test
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/red/older/any
            - Gateway/red/same-namespace/any
            - Gateway/blue/other-namespace/any
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|*
              - tcp/[::]:80|*|blue.test
        - hostname: shop.test
          listeners:
            - Gateway/red/older/shop
            - Gateway/red/same-namespace/shop
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|shop.test|shop.test
  virtualHosts:
    - key: tcp/[::]:443|shop.test|shop.test
      hostname: shop.test
      routes:
        - HTTPRoute/red/a@Gateway/red/older
        - HTTPRoute/red/b@Gateway/red/same-namespace
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/red/a@Gateway/red/older
        - HTTPRoute/red/b@Gateway/red/same-namespace
    - key: tcp/[::]:80|*|blue.test
      hostname: blue.test
      routes:
        - HTTPRoute/blue/c@Gateway/blue/other-namespace
    - key: tcp/[::]:80|shop.test|shop.test
      hostname: shop.test
      routes:
        - HTTPRoute/red/a@Gateway/red/older
        - HTTPRoute/red/b@Gateway/red/same-namespace
  routes:
    - key: HTTPRoute/blue/c@Gateway/blue/other-namespace
      kind: HTTPRoute
      namespace: blue
      name: c
      createdAt: 1767744000000
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /c
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
    - key: HTTPRoute/red/a@Gateway/red/older
      kind: HTTPRoute
      namespace: red
      name: a
      createdAt: 1767571200000
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /a
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
    - key: HTTPRoute/red/b@Gateway/red/same-namespace
      kind: HTTPRoute
      namespace: red
      name: b
      createdAt: 1767657600000
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /b
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
  certificates:
    - key: Secret/red/one
      chain: CERT names=shop.test pair=1
      privateKey: redacted
    - key: Secret/red/two
      chain: CERT names=shop.test pair=2
      privateKey: redacted
statuses:
  - object: Gateway blue/other-namespace
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True ListenersNotValid: Listeners shop, other-protocol are invalid, and the others are served; see the listener conditions"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with Gateway red/older, Gateway red/same-namespace, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: any
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: shop
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False HostnameConflict: Port 80 with hostname shop.test is already used by listener shop of Gateway red/older"
          - "Conflicted True HostnameConflict: Port 80 with hostname shop.test is already used by listener shop of Gateway red/older"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False HostnameConflict: Port 80 with hostname shop.test is already used by listener shop of Gateway red/older"
        sockets: []
      - name: other-protocol
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted False ProtocolConflict: Port 443 is already used by listener tls of Gateway red/older with a different protocol"
          - "Conflicted True ProtocolConflict: Port 443 is already used by listener tls of Gateway red/older with a different protocol"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False ProtocolConflict: Port 443 is already used by listener tls of Gateway red/older with a different protocol"
        sockets: []
    attachedListenerSets: 0
  - object: Gateway red/older
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 443/TCP, 80/TCP with Gateway red/same-namespace, Gateway blue/other-namespace, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: any
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: shop
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: tls
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "OverlappingTLSConfig True OverlappingCertificates: The newer listener tls of Gateway red/same-namespace has a different certificate for shop.test; this listener's certificate is served"
        sockets:
          - tcp/[::]:443
    attachedListenerSets: 0
  - object: Gateway red/same-namespace
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 443/TCP, 80/TCP with Gateway red/older, Gateway blue/other-namespace, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: any
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: shop
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: tls
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "OverlappingTLSConfig True OverlappingCertificates: The older listener tls of Gateway red/older has a different certificate for shop.test, which is served instead of this listener's"
        sockets:
          - tcp/[::]:443
    attachedListenerSets: 0
  - object: Gateway red/stricter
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
      - name: tls
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False HostnameConflict: Port 443 with hostname shop.test is already used by listener tls of Gateway red/older"
          - "Conflicted True HostnameConflict: Port 443 with hostname shop.test is already used by listener tls of Gateway red/older"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False HostnameConflict: Port 443 with hostname shop.test is already used by listener tls of Gateway red/older"
        sockets: []
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute blue/c
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: blue
          name: other-namespace
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute red/a
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: red
          name: older
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute red/b
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: red
          name: same-namespace
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
events:
  - "Warning Gateway blue/other-namespace HostnameConflict: Listener shop: Port 80 with hostname shop.test is already used by listener shop of Gateway red/older"
  - "Warning Gateway blue/other-namespace ProtocolConflict: Listener other-protocol: Port 443 is already used by listener tls of Gateway red/older with a different protocol"
  - "Warning Gateway red/stricter HostnameConflict: Listener tls: Port 443 with hostname shop.test is already used by listener tls of Gateway red/older"
  - "Warning Gateway red/stricter Rejected: The Gateway has no valid listener; see the listener conditions"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
