configuration:
  listeners:
    - key: tcp/[::]:443
      address: "::"
      port: 443
      transport: tcp
      protocol: tls
      servers:
        - hostname: "*.example.test"
          listeners:
            - Gateway/infra/edge/https
          tls:
            certificates:
              - Secret/infra/wild
          application:
            type: http
            virtualHosts:
              - tcp/[::]:443|*.example.test|shop.example.test
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|shop.example.test
  virtualHosts:
    - key: tcp/[::]:443|*.example.test|shop.example.test
      hostname: shop.example.test
      routes:
        - HTTPRoute/infra/shop@Gateway/infra/edge
    - key: tcp/[::]:80|*|shop.example.test
      hostname: shop.example.test
      routes:
        - HTTPRoute/infra/shop@Gateway/infra/edge
  routes:
    - key: HTTPRoute/infra/shop@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: shop
      createdAt: 1767312000000
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /cart
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 9
              filters: []
              upstream: Service/infra/v1/80
            - weight: 1
              filters: []
              refusal:
                status: 500
                reason: "spec.rules[0].backendRefs[1]: Service infra/ghost does not exist"
              unresolved: Service/infra/ghost/80
          timeouts:
            requestMs: 2000
  upstreams:
    - key: Service/infra/v1/80
      protocol: http
      endpoints:
        - address: 10.0.0.1
          port: 8080
        - address: 10.0.0.2
          port: 8080
        - address: 10.0.0.3
          port: 8080
          isLeaving: true
  certificates:
    - key: Secret/infra/wild
      chain: CERT names=*.example.test pair=1
      privateKey: redacted
statuses:
  - object: Gateway infra/edge
    generation: 3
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
  - object: HTTPRoute infra/shop
    generation: 2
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
          - "ResolvedRefs False BackendNotFound: spec.rules[0].backendRefs[1]: Service infra/ghost does not exist"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute infra/shop ServiceNotFound: spec.rules[0].backendRefs[1]: Service infra/ghost does not exist"
