configuration:
  listeners:
    - key: tcp/[::]:443
      address: "::"
      port: 443
      transport: tcp
      protocol: tls
      servers:
        - hostname: "*.apps.test"
          listeners:
            - Gateway/ns/older/apps
            - Gateway/ns/newer/apps
          tls:
            certificates:
              - Secret/ns/apps
          application:
            type: http
            virtualHosts:
              - tcp/[::]:443|*.apps.test|deep.two.apps.test
              - tcp/[::]:443|*.apps.test|one.apps.test
        - hostname: blog.test
          listeners:
            - Gateway/ns/older/blog
          tls:
            certificates:
              - Secret/ns/shop
          application:
            type: http
            virtualHosts: []
        - hostname: shop.test
          listeners:
            - Gateway/ns/older/shop
            - Gateway/ns/newer/shop
          tls:
            certificates:
              - Secret/ns/shop
          application:
            type: http
            virtualHosts: []
  virtualHosts:
    - key: tcp/[::]:443|*.apps.test|deep.two.apps.test
      hostname: deep.two.apps.test
      routes:
        - HTTPRoute/ns/apps@Gateway/ns/older
    - key: tcp/[::]:443|*.apps.test|one.apps.test
      hostname: one.apps.test
      routes:
        - HTTPRoute/ns/apps@Gateway/ns/older
  routes:
    - key: HTTPRoute/ns/apps@Gateway/ns/older
      kind: HTTPRoute
      namespace: ns
      name: apps
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/web/80
          timeouts: {}
  upstreams:
    - key: Service/ns/web/80
      protocol: http
      endpoints: []
  certificates:
    - key: Secret/ns/apps
      chain: CERT names=*.apps.test pair=3
      privateKey: redacted
    - key: Secret/ns/shop
      chain: CERT names=shop.test pair=1
      privateKey: redacted
    - key: Secret/ns/shop-2
      chain: CERT names=shop.test pair=2
      privateKey: redacted
statuses:
  - object: Gateway ns/newer
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 443/TCP with Gateway ns/older, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: shop
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "OverlappingTLSConfig True OverlappingCertificates: The older listener shop of Gateway ns/older has a different certificate for shop.test, which is served instead of this listener's"
        sockets:
          - tcp/[::]:443
      - name: apps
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
  - object: Gateway ns/older
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 443/TCP with Gateway ns/newer, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: shop
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "OverlappingTLSConfig True OverlappingCertificates: The newer listener shop of Gateway ns/newer has a different certificate for shop.test; this listener's certificate is served"
        sockets:
          - tcp/[::]:443
      - name: blog
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "OverlappingTLSConfig True OverlappingCertificates: The certificate shares shop.test with other listeners on this port; misdirected requests get 421"
        sockets:
          - tcp/[::]:443
      - name: apps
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
  - object: HTTPRoute ns/apps
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: older
          sectionName: apps
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
events:
  - "Warning Gateway ns/older TLSSecret: Listener blog: No certificate covers blog.test, so clients will reject the connection"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute ns/apps TLSSecret: No certificate of listener apps of Gateway ns/older covers deep.two.apps.test, so clients will reject the connection"
