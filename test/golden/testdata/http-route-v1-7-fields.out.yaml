configuration:
  listeners:
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: edge.test
          listeners:
            - Gateway/infra/edge/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|edge.test|edge.test
  virtualHosts:
    - key: tcp/[::]:80|edge.test|edge.test
      hostname: edge.test
      routes:
        - HTTPRoute/infra/shop@Gateway/infra/edge
  routes:
    - key: HTTPRoute/infra/shop@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: shop
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /cookie
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/shop/80
          timeouts: {}
          sessionPersistence:
            type: cookie
            name: basket
            lifetime: permanent
            absoluteTimeoutMs: 3600000
            cookie:
              path: /
          sessionIdentity:
            id: 1nxg0n2
        - index: 1
          matches:
            - path:
                type: prefix
                value: /path
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/shop/80
          timeouts: {}
          sessionPersistence:
            type: cookie
            name: trickster_session_50957a41
            lifetime: session
            cookie:
              path: /path
          sessionIdentity:
            id: mcxhdt
            formerName: trickster_session_cd2fc26c
        - index: 2
          matches:
            - path:
                type: prefix
                value: /header
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/shop/80
          timeouts: {}
          sessionPersistence:
            type: header
            name: X-Basket
            lifetime: session
          sessionIdentity:
            id: 17ob3bf
        - index: 3
          matches:
            - path:
                type: prefix
                value: /former
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/shop/80
          timeouts: {}
          sessionPersistence:
            type: cookie
            name: basket
            lifetime: permanent
            absoluteTimeoutMs: 3600000
          sessionIdentity:
            id: 1rlmmaf
        - index: 4
          matches:
            - path:
                type: prefix
                value: /never
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/shop/80
          timeouts: {}
          retry:
            attempts: 0
            codes:
              - 503
  upstreams:
    - key: Service/infra/shop/80
      protocol: http
      endpoints: []
statuses:
  - object: Gateway infra/edge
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
  - object: HTTPRoute infra/shop
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
