configuration:
  listeners:
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/ns/edge/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|grpc.test
              - tcp/[::]:80|*|plain.test
              - tcp/[::]:80|*|shop.test
  virtualHosts:
    - key: tcp/[::]:80|*|grpc.test
      hostname: grpc.test
      routes:
        - GRPCRoute/ns/calls@Gateway/ns/edge
    - key: tcp/[::]:80|*|plain.test
      hostname: plain.test
      routes:
        - HTTPRoute/ns/plain@Gateway/ns/edge
    - key: tcp/[::]:80|*|shop.test
      hostname: shop.test
      routes:
        - HTTPRoute/ns/shop@Gateway/ns/edge
  routes:
    - key: GRPCRoute/ns/calls@Gateway/ns/edge
      kind: GRPCRoute
      namespace: ns
      name: calls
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
              upstream: Service/ns/b/81/h2c
              policy: proxy-14pg7pg7k1o2ci939iewta
          timeouts: {}
          policy: proxy-0z7pqnxfgrb2cyvhephs6i
    - key: HTTPRoute/ns/plain@Gateway/ns/edge
      kind: HTTPRoute
      namespace: ns
      name: plain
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
              upstream: Service/ns/a/80
          timeouts: {}
          policy: proxycache-2e8888jdzpf1dbsual6yzy
    - key: HTTPRoute/ns/shop@Gateway/ns/edge
      kind: HTTPRoute
      namespace: ns
      name: shop
      createdAt: 0
      rules:
        - index: 0
          name: static
          matches:
            - path:
                type: prefix
                value: /static
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/a/80
          timeouts: {}
          policy: proxycache-1tch9xf4vjt1s8il1mw0ut
        - index: 1
          name: mixed
          matches:
            - path:
                type: prefix
                value: /mixed
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/a/80
            - weight: 1
              filters: []
              upstream: Service/ns/b/80
              policy: proxycache-1g3y84cfpsi1xu85k17fb0
            - weight: 1
              filters: []
              upstream: Service/ns/b/81
              policy: proxy-0eaex9yzumg1b67c1n7q5x
          timeouts: {}
          policy: proxycache-0lvzgg6bx1j0an9eya3s61
        - index: 2
          matches:
            - path:
                type: prefix
                value: /moved
              headers: []
              queryParams: []
          filters:
            - type: redirect
              hostname: x.test
              status: 302
          backends: []
          timeouts: {}
          policy: proxycache-0lvzgg6bx1j0an9eya3s61
  upstreams:
    - key: Service/ns/a/80
      protocol: http
      endpoints: []
    - key: Service/ns/b/80
      protocol: http
      endpoints: []
    - key: Service/ns/b/81
      protocol: http
      endpoints: []
    - key: Service/ns/b/81/h2c
      protocol: h2c
      endpoints: []
  policies:
    - key: proxy-0eaex9yzumg1b67c1n7q5x
      cacheName: default
      keyHeaders:
        - accept
        - x-tenant
      requestHeaders:
        - operation: set
          name: X-Drop
          value: me
        - operation: set
          name: X-To
          value: b
        - operation: set
          name: X-Via
          value: edge
      responseHeaders:
        - operation: set
          name: Vary
          value: Accept
      collapsedForwarding: basic
      resultHeader: expose
      heuristicPercent: 10
      handler: proxy
      negativeCacheName: default
      corsMode: replace
      corsHeaders:
        - operation: set
          name: Access-Control-Allow-Origin
          value: https://shop.test
        - operation: set
          name: Access-Control-Max-Age
          value: "5"
      maxTtlMs: 10000
      bypassCookies:
        - session
      timeoutMs: 2000
      keyQuery:
        mode: include
        names:
          - a
          - b
        isSorted: false
      defaultTtlMs: 30000
    - key: proxy-0z7pqnxfgrb2cyvhephs6i
      cacheName: default
      keyHeaders: []
      requestHeaders:
        - operation: set
          name: X-Drop
          value: me
        - operation: set
          name: X-Via
          value: edge
      responseHeaders:
        - operation: set
          name: Vary
          value: Accept
      collapsedForwarding: basic
      resultHeader: hide
      heuristicPercent: 0
      handler: proxy
      corsMode: replace
      corsHeaders:
        - operation: set
          name: Access-Control-Allow-Origin
          value: https://shop.test
        - operation: set
          name: Access-Control-Max-Age
          value: "60"
    - key: proxy-14pg7pg7k1o2ci939iewta
      cacheName: default
      keyHeaders: []
      requestHeaders:
        - operation: set
          name: X-Drop
          value: me
        - operation: set
          name: X-To
          value: b
        - operation: set
          name: X-Via
          value: edge
      responseHeaders:
        - operation: set
          name: Vary
          value: Accept
      collapsedForwarding: basic
      resultHeader: hide
      heuristicPercent: 0
      handler: proxy
      corsMode: replace
      corsHeaders:
        - operation: set
          name: Access-Control-Allow-Origin
          value: https://shop.test
        - operation: set
          name: Access-Control-Max-Age
          value: "5"
    - key: proxycache-0lvzgg6bx1j0an9eya3s61
      cacheName: default
      keyHeaders:
        - accept
        - x-tenant
      requestHeaders:
        - operation: set
          name: X-Drop
          value: me
        - operation: set
          name: X-Via
          value: edge
      responseHeaders:
        - operation: set
          name: Vary
          value: Accept
      collapsedForwarding: basic
      resultHeader: expose
      heuristicPercent: 10
      handler: proxycache
      negativeCacheName: default
      corsMode: replace
      corsHeaders:
        - operation: set
          name: Access-Control-Allow-Origin
          value: https://shop.test
        - operation: set
          name: Access-Control-Max-Age
          value: "60"
      maxTtlMs: 300000
      bypassCookies:
        - session
      timeoutMs: 2000
      keyQuery:
        mode: include
        names:
          - a
          - b
        isSorted: false
      defaultTtlMs: 30000
      cookiesRequirePublic: true
      storesOnlyAnonymous: true
    - key: proxycache-1g3y84cfpsi1xu85k17fb0
      cacheName: default
      keyHeaders:
        - accept
        - x-tenant
      requestHeaders:
        - operation: set
          name: X-Drop
          value: me
        - operation: set
          name: X-To
          value: b
        - operation: set
          name: X-Via
          value: edge
      responseHeaders:
        - operation: set
          name: Vary
          value: Accept
      collapsedForwarding: basic
      resultHeader: expose
      heuristicPercent: 10
      handler: proxycache
      negativeCacheName: default
      corsMode: replace
      corsHeaders:
        - operation: set
          name: Access-Control-Allow-Origin
          value: https://shop.test
        - operation: set
          name: Access-Control-Max-Age
          value: "5"
      maxTtlMs: 10000
      bypassCookies:
        - session
      timeoutMs: 2000
      keyQuery:
        mode: include
        names:
          - a
          - b
        isSorted: false
      defaultTtlMs: 30000
      cookiesRequirePublic: true
      storesOnlyAnonymous: true
    - key: proxycache-1tch9xf4vjt1s8il1mw0ut
      cacheName: large
      keyHeaders: []
      requestHeaders:
        - operation: remove
          name: x-drop
        - operation: set
          name: X-Via
          value: edge
      responseHeaders:
        - operation: set
          name: Vary
          value: Accept, X-Tenant
      collapsedForwarding: progressive
      resultHeader: hide
      heuristicPercent: 0
      handler: proxycache
      negativeCacheName: default
      corsMode: replace
      corsHeaders:
        - operation: set
          name: Access-Control-Allow-Origin
          value: https://shop.test
        - operation: set
          name: Access-Control-Max-Age
          value: "60"
      maxTtlMs: 86400000
      bypassCookies:
        - session
      timeoutMs: 2000
      keyQuery:
        mode: include
        names:
          - a
          - b
        isSorted: false
      defaultTtlMs: 30000
      overrideTtlMs: 3600000
      cookiesRequirePublic: true
      storesOnlyAnonymous: true
    - key: proxycache-2e8888jdzpf1dbsual6yzy
      cacheName: default
      keyHeaders: []
      requestHeaders:
        - operation: set
          name: X-Drop
          value: me
        - operation: set
          name: X-Via
          value: edge
      responseHeaders:
        - operation: set
          name: Vary
          value: Accept
      collapsedForwarding: basic
      resultHeader: expose
      heuristicPercent: 0
      handler: proxycache
      negativeCacheName: default
      corsMode: replace
      corsHeaders:
        - operation: set
          name: Access-Control-Allow-Origin
          value: https://shop.test
        - operation: set
          name: Access-Control-Max-Age
          value: "60"
      maxTtlMs: 3600000
      bypassCookies:
        - session
      cookiesRequirePublic: true
      storesOnlyAnonymous: true
statuses:
  - object: GRPCRoute ns/calls
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: Gateway ns/edge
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
        attachedRoutes: 3
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute ns/plain
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute ns/shop
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TricksterCachePolicy ns/gateway
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterCachePolicy ns/port
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: ""
          kind: Service
          namespace: ns
          name: b
          sectionName: other
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterCachePolicy ns/route
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: ns
          name: shop
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterCachePolicy ns/rule
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: ns
          name: shop
          sectionName: static
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterCachePolicy ns/service
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: ""
          kind: Service
          namespace: ns
          name: b
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
