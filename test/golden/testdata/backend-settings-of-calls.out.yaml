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
            - Gateway/shop/edge/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|*
  virtualHosts:
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/shop/web@Gateway/shop/edge
  routes:
    - key: HTTPRoute/shop/web@Gateway/shop/edge
      kind: HTTPRoute
      namespace: shop
      name: web
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
          filters:
            - type: external-auth
              protocol: http
              upstream: Service/shop/login/80~w8ebw8
              path: ""
              allowedRequestHeaders: []
              allowedResponseHeaders: []
              forwardBodyBytes: 0
            - type: mirror
              upstream: Service/shop/shadow/80/h2c~w8ebw8
              numerator: 100
              denominator: 100
          backends:
            - weight: 1
              filters: []
              upstream: Service/shop/web/80~1ddbb8b
          timeouts: {}
  upstreams:
    - key: Service/shop/login/80~w8ebw8
      protocol: http
      ejection:
        errors: 5
        baseMs: 30000
        maxMs: 300000
        maxPercent: 50
      callRetry:
        attempts: 1
        codes:
          - 503
      endpoints: []
    - key: Service/shop/shadow/80/h2c~w8ebw8
      protocol: h2c
      ejection:
        errors: 5
        baseMs: 30000
        maxMs: 300000
        maxPercent: 50
      callRetry:
        attempts: 1
        codes:
          - 503
      endpoints: []
    - key: Service/shop/web/80~1ddbb8b
      protocol: http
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
        attachedRoutes: 1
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
  - object: TricksterTrafficPolicy shop/called
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: ""
          kind: Service
          namespace: shop
          name: login
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
      - ancestorRef:
          group: ""
          kind: Service
          namespace: shop
          name: shadow
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/route
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: web
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
