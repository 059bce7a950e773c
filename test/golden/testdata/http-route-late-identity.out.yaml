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
            - Gateway/shop/gateway/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|*
  virtualHosts:
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/shop/route@Gateway/shop/gateway
  routes:
    - key: HTTPRoute/shop/route@Gateway/shop/gateway
      kind: HTTPRoute
      namespace: shop
      name: route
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
                  upstream: Service/shop/web/80
                  path: ""
                  allowedRequestHeaders: []
                  allowedResponseHeaders:
                    - X-User
                  forwardBodyBytes: 0
              upstream: Service/shop/web/80
          timeouts: {}
          accessControls:
            - rate-limit/shop/limit/0
  upstreams:
    - key: Service/shop/web/80
      protocol: http
      endpoints: []
  accessControls:
    - key: rate-limit/shop/limit/0
      type: rate-limit
      name: limit-0
      keys:
        - header:X-User
      requests: 1
      windowMs: 1000
      connections: 0
      status: 429
      headers: true
statuses:
  - object: Gateway shop/gateway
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
  - object: GatewayClass edge
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute shop/route
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: gateway
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs False IdentityNotAvailable: spec.rules[0].backendRefs: TricksterTrafficPolicy shop/limit counts requests by X-User before the ExternalAuth of a backendRef sets it, so they get 500; move ExternalAuth to the filters of the rule"
  - object: TricksterTrafficPolicy shop/limit
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: route
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
events:
  - "Normal GatewayClass /edge Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute shop/route Rejected: spec.rules[0].backendRefs: TricksterTrafficPolicy shop/limit counts requests by X-User before the ExternalAuth of a backendRef sets it, so they get 500; move ExternalAuth to the filters of the rule"
