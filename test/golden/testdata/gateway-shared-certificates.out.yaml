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
            - Gateway/red/older/https
            - Gateway/blue/newer/https
          tls:
            certificates:
              - Secret/red/cert
          application:
            type: http
            virtualHosts:
              - tcp/[::]:443|*|*.red.test
              - tcp/[::]:443|*|blue.test
              - tcp/[::]:443|*|red.test
        - hostname: "*.wild.test"
          listeners:
            - Gateway/blue/newer/wild
          tls:
            certificates:
              - Secret/blue/cert
          application:
            type: http
            virtualHosts:
              - tcp/[::]:443|*.wild.test|*.wild.test
        - hostname: blue.test
          listeners:
            - Gateway/blue/newer/https
          tls:
            certificates:
              - Secret/blue/cert
          application:
            type: http
            virtualHosts:
              - tcp/[::]:443|blue.test|blue.test
  virtualHosts:
    - key: tcp/[::]:443|*.wild.test|*.wild.test
      hostname: "*.wild.test"
      routes:
        - HTTPRoute/blue/wild@Gateway/blue/newer
    - key: tcp/[::]:443|*|*.red.test
      hostname: "*.red.test"
      routes:
        - HTTPRoute/red/any@Gateway/red/older
    - key: tcp/[::]:443|*|blue.test
      hostname: blue.test
      routes:
        - HTTPRoute/blue/any@Gateway/blue/newer
    - key: tcp/[::]:443|*|red.test
      hostname: red.test
      routes:
        - HTTPRoute/red/any@Gateway/red/older
    - key: tcp/[::]:443|blue.test|blue.test
      hostname: blue.test
      routes:
        - HTTPRoute/blue/any@Gateway/blue/newer
  routes:
    - key: HTTPRoute/blue/any@Gateway/blue/newer
      kind: HTTPRoute
      namespace: blue
      name: any
      createdAt: 1767484800000
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
    - key: HTTPRoute/blue/wild@Gateway/blue/newer
      kind: HTTPRoute
      namespace: blue
      name: wild
      createdAt: 1767571200000
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
    - key: HTTPRoute/red/any@Gateway/red/older
      kind: HTTPRoute
      namespace: red
      name: any
      createdAt: 1767398400000
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
  certificates:
    - key: Secret/blue/cert
      chain: CERT names=blue.test pair=1
      privateKey: redacted
    - key: Secret/red/cert
      chain: CERT names=red.test pair=1
      privateKey: redacted
statuses:
  - object: Gateway blue/newer
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 443/TCP with Gateway red/older, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: https
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "OverlappingTLSConfig True OverlappingHostnames: The hostname overlaps with *.wild.test of other listeners on this port; misdirected requests get 421"
        sockets:
          - tcp/[::]:443
      - name: wild
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "OverlappingTLSConfig True OverlappingHostnames: The hostname overlaps with * of other listeners on this port; misdirected requests get 421"
        sockets:
          - tcp/[::]:443
    attachedListenerSets: 0
  - object: Gateway red/older
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 443/TCP with Gateway blue/newer, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: https
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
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
  - object: HTTPRoute blue/any
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: blue
          name: newer
          sectionName: https
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute blue/wild
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: blue
          name: newer
          sectionName: wild
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute red/any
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
events:
  - "Warning Gateway blue/newer TLSSecret: Listener wild: No certificate covers *.wild.test, so clients will reject the connection"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute blue/any HostnameConflict: Hostname x.red.test is under *.red.test, which another namespace owns"
  - "Warning HTTPRoute red/any HostnameConflict: Hostname x.wild.test is under *.wild.test, which another namespace owns"
  - "Warning HTTPRoute red/any TLSSecret: No certificate of listener https of Gateway red/older covers *.red.test, so clients will reject the connection"
