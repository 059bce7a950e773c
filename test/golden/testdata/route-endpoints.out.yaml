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
            - Gateway/infra/edge/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|*
  virtualHosts:
    - key: tcp/[::]:80|*|*
      hostname: ""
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
                value: ""
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/named-ports/80
            - weight: 1
              filters: []
              upstream: Service/infra/named-ports/81
            - weight: 1
              filters: []
              upstream: Service/infra/dual-stack/80
            - weight: 1
              filters: []
              upstream: Service/infra/ipv6-only/80
            - weight: 1
              filters: []
              upstream: Service/infra/leaving/80
            - weight: 1
              filters: []
              upstream: Service/infra/nothing/80
            - weight: 1
              filters: []
              upstream: Service/infra/tcp-and-udp/53
            - weight: 1
              filters: []
              upstream: Service/infra/headless/80
          timeouts: {}
  upstreams:
    - key: Service/infra/dual-stack/80
      protocol: http
      endpoints:
        - address: fd00::3
          port: 8080
    - key: Service/infra/headless/80
      protocol: http
      endpoints:
        - address: 10.0.0.9
          port: 8080
    - key: Service/infra/ipv6-only/80
      protocol: http
      endpoints:
        - address: fd00::4
          port: 8080
    - key: Service/infra/leaving/80
      protocol: http
      endpoints:
        - address: 10.0.0.5
          port: 8080
          isLastResort: true
        - address: 10.0.0.8
          port: 8080
          isLastResort: true
    - key: Service/infra/named-ports/80
      protocol: http
      endpoints:
        - address: 10.0.0.1
          port: 8080
        - address: 10.0.0.2
          port: 9090
    - key: Service/infra/named-ports/81
      protocol: http
      endpoints:
        - address: 10.0.0.1
          port: 9001
        - address: 10.0.0.2
          port: 9002
    - key: Service/infra/nothing/80
      protocol: http
      endpoints: []
    - key: Service/infra/tcp-and-udp/53
      protocol: http
      endpoints:
        - address: 10.0.0.8
          port: 5301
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
