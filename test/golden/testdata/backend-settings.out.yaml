configuration:
  listeners:
    - key: tcp/[::]:1883
      address: "::"
      port: 1883
      transport: tcp
      protocol: tcp
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/edge/mqtt
          application:
            type: stream
            route: TCPRoute/shop/mqtt
            backends:
              - weight: 1
                filters: []
                upstream: Service/shop/mqtt/1883/relay/cluster-ip~68c0ce
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/edge/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|api.test
              - tcp/[::]:80|*|shop.test
    - key: udp/[::]:53
      address: "::"
      port: 53
      transport: udp
      protocol: udp
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/edge/dns
          application:
            type: stream
            route: UDPRoute/shop/dns
            backends:
              - weight: 1
                filters: []
                upstream: Service/shop/mqtt/53/relay/udp/cluster-ip~1nf7pju
  virtualHosts:
    - key: tcp/[::]:80|*|api.test
      hostname: api.test
      routes:
        - GRPCRoute/shop/api@Gateway/shop/edge
    - key: tcp/[::]:80|*|shop.test
      hostname: shop.test
      routes:
        - HTTPRoute/shop/web@Gateway/shop/edge
  routes:
    - key: GRPCRoute/shop/api@Gateway/shop/edge
      kind: GRPCRoute
      namespace: shop
      name: api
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
              upstream: Service/shop/cart/80/h2c~19itl8k
          timeouts: {}
    - key: HTTPRoute/shop/web@Gateway/shop/edge
      kind: HTTPRoute
      namespace: shop
      name: web
      createdAt: 0
      rules:
        - index: 0
          name: kept
          matches:
            - path:
                type: prefix
                value: /kept
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 9
              filters: []
              upstream: Service/shop/web/80~bgl77m
            - weight: 1
              filters: []
              upstream: Service/shop/cart/80~109ic7m
          balancingKey:
            source: header
            name: X-User
          timeouts: {}
          sessionPersistence:
            type: cookie
            name: trickster_session_899e235b
            lifetime: permanent
            absoluteTimeoutMs: 3600000
            idleTimeoutMs: 600000
          sessionIdentity:
            id: 126mi57
            formerName: trickster_session_39917151
          policy: proxy-2c03x3jh3vf1d8n29luesj
        - index: 1
          name: own-session
          matches:
            - path:
                type: prefix
                value: /own
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/shop/web/80~bgl77m
          timeouts: {}
          sessionPersistence:
            type: cookie
            name: own
            lifetime: session
          sessionIdentity:
            id: 5qqe24
          policy: proxy-2c03x3jh3vf1d8n29luesj
        - index: 2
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
              upstream: Service/shop/web/80~1ln9dfg
          timeouts: {}
  upstreams:
    - key: Service/shop/cart/80/h2c~19itl8k
      protocol: h2c
      balancing:
        method: lc
      health:
        probe:
          type: grpc
          service: cart
        intervalMs: 10000
        timeoutMs: 3000
        failureThreshold: 3
        recoveryThreshold: 3
      ejection:
        errors: 3
        baseMs: 30000
        maxMs: 300000
        maxPercent: 50
      slowStartMs: 30000
      endpoints: []
    - key: Service/shop/cart/80~109ic7m
      protocol: http
      balancing:
        method: hrw
        key:
          source: header
          name: X-User
      health:
        probe:
          type: grpc
          service: cart
        intervalMs: 10000
        timeoutMs: 3000
        failureThreshold: 3
        recoveryThreshold: 3
      ejection:
        errors: 3
        baseMs: 30000
        maxMs: 300000
        maxPercent: 50
      slowStartMs: 30000
      endpoints: []
    - key: Service/shop/mqtt/1883/relay/cluster-ip~68c0ce
      protocol: stream
      balancing:
        method: hrw
      proxyProtocol: 2
      health:
        probe:
          type: tcp
        intervalMs: 5000
        timeoutMs: 3000
        failureThreshold: 3
        recoveryThreshold: 3
      endpoints: []
    - key: Service/shop/mqtt/53/relay/udp/cluster-ip~1nf7pju
      protocol: stream
      balancing:
        method: hrw
      endpoints: []
    - key: Service/shop/web/80~1ln9dfg
      protocol: http
      balancing:
        method: lc
      slowStartMs: 5000
      endpoints: []
    - key: Service/shop/web/80~bgl77m
      protocol: http
      balancing:
        method: hrw
        key:
          source: header
          name: X-User
      slowStartMs: 5000
      endpoints: []
  policies:
    - key: proxy-2c03x3jh3vf1d8n29luesj
      cacheName: default
      keyHeaders: []
      requestHeaders: []
      responseHeaders: []
      collapsedForwarding: basic
      resultHeader: expose
      heuristicPercent: 0
      handler: proxy
statuses:
  - object: GRPCRoute shop/api
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: Gateway shop/edge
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
      - name: http
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 2
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: mqtt
        supportedKinds: TCPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:1883
      - name: dns
        supportedKinds: UDPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - udp/[::]:53
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute shop/web
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TCPRoute shop/mqtt
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
          sectionName: mqtt
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TricksterCachePolicy shop/sticky
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: web
          sectionName: kept
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: web
          sectionName: own-session
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/cart
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: ""
          kind: Service
          namespace: shop
          name: cart
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/gentle
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: ""
          kind: Service
          namespace: shop
          name: web
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/mqtt
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: ""
          kind: Service
          namespace: shop
          name: mqtt
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/mqtt-clients
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: ""
          kind: Service
          namespace: shop
          name: mqtt
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: UDPRoute shop/dns
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
          sectionName: dns
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
