configuration:
  listeners:
    - key: tcp/[::]:5432
      address: "::"
      port: 5432
      transport: tcp
      protocol: tcp
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/edge/db
          application:
            type: stream
            route: TCPRoute/shop/db
            backends:
              - weight: 1
                filters: []
                upstream: Service/shop/main/80/relay
              - weight: 0
                filters: []
                upstream: Service/shop/standby/80/relay
            failover:
              standbys:
                - 1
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
              - tcp/[::]:80|*|guarded.test
              - tcp/[::]:80|*|misspelled.test
              - tcp/[::]:80|*|waiting.test
  virtualHosts:
    - key: tcp/[::]:80|*|guarded.test
      hostname: guarded.test
      routes:
        - HTTPRoute/shop/guarded@Gateway/shop/edge
    - key: tcp/[::]:80|*|misspelled.test
      hostname: misspelled.test
      routes:
        - HTTPRoute/shop/misspelled@Gateway/shop/edge
    - key: tcp/[::]:80|*|waiting.test
      hostname: waiting.test
      routes:
        - HTTPRoute/shop/waiting@Gateway/shop/edge
  routes:
    - key: HTTPRoute/shop/guarded@Gateway/shop/edge
      kind: HTTPRoute
      namespace: shop
      name: guarded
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
              filters:
                - type: external-auth
                  protocol: http
                  upstream: Service/shop/main/80
                  path: ""
                  allowedRequestHeaders: []
                  allowedResponseHeaders: []
                  forwardBodyBytes: 0
              upstream: Service/shop/main/80
            - weight: 0
              filters: []
              upstream: Service/shop/standby/80
          failover:
            standbys: []
          timeouts: {}
    - key: HTTPRoute/shop/misspelled@Gateway/shop/edge
      kind: HTTPRoute
      namespace: shop
      name: misspelled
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
              upstream: Service/shop/main/80
            - weight: 0
              filters: []
              upstream: Service/shop/standby/80
          failover:
            standbys:
              - 1
          timeouts: {}
    - key: HTTPRoute/shop/waiting@Gateway/shop/edge
      kind: HTTPRoute
      namespace: shop
      name: waiting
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
              upstream: Service/shop/asleep/80~c9vlmf
            - weight: 0
              filters: []
              upstream: Service/shop/standby/80
          timeouts: {}
  upstreams:
    - key: Service/shop/asleep/80~c9vlmf
      protocol: http
      concurrency:
        queueSize: 1000
        queueTimeoutMs: 30000
        waitsForEndpoints: true
      endpoints: []
    - key: Service/shop/main/80
      protocol: http
      endpoints: []
    - key: Service/shop/main/80/relay
      protocol: stream
      endpoints: []
    - key: Service/shop/standby/80
      protocol: http
      endpoints: []
    - key: Service/shop/standby/80/relay
      protocol: stream
      endpoints: []
statuses:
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
        attachedRoutes: 3
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: db
        supportedKinds: TCPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:5432
    attachedListenerSets: 0
  - object: GatewayClass edge
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute shop/guarded
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
          sectionName: http
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute shop/misspelled
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
          sectionName: http
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute shop/waiting
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
          sectionName: http
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TCPRoute shop/db
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
          sectionName: db
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TricksterTrafficPolicy shop/asleep
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: ""
          kind: Service
          namespace: shop
          name: asleep
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/db
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
          sectionName: db
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/guarded
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: guarded
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
          - "FailoverIncomplete True ExternalAuthDiffers: spec.backends.failover cannot use backendRef standby, which lacks an ExternalAuth filter of a backendRef that it would replace"
  - object: TricksterTrafficPolicy shop/misspelled
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: misspelled
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
          - "FailoverIncomplete True StandbyNotFound: spec.backends.failover.standbys names main, stand-by, but a targeted route has no such backendRef with weight 0"
  - object: TricksterTrafficPolicy shop/waiting
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: waiting
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
          - "FailoverIncomplete True WaitsForEndpoints: spec.backends.failover is ignored on the rules with backendRef asleep, for which another policy sets waitForEndpoints"
events:
  - "Normal GatewayClass /edge Accepted: The GatewayClass is accepted by this controller"
