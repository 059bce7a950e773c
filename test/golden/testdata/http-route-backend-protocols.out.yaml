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
              upstream: Service/infra/protocols/80/h2c
            - weight: 1
              filters: []
              upstream: Service/infra/protocols/81
            - weight: 1
              filters: []
              upstream: Service/infra/protocols/82
            - weight: 1
              filters: []
              upstream: Service/infra/protocols/83
            - weight: 1
              filters: []
              upstream: Service/infra/protocols/84
            - weight: 1
              filters: []
              upstream: Service/infra/protocols/85/h2c
            - weight: 1
              filters: []
              upstream: Service/infra/protocols/86
          timeouts: {}
  upstreams:
    - key: Service/infra/protocols/80/h2c
      protocol: h2c
      endpoints: []
    - key: Service/infra/protocols/81
      protocol: http
      endpoints: []
    - key: Service/infra/protocols/82
      protocol: http
      endpoints: []
      refusal:
        status: 500
        reason: 'Service infra/protocols port 82: appProtocol "kubernetes.io/wss" requires a BackendTLSPolicy for the Service'
    - key: Service/infra/protocols/83
      protocol: http
      endpoints: []
      refusal:
        status: 500
        reason: 'Service infra/protocols port 83: appProtocol "HTTPS" requires a BackendTLSPolicy for the Service'
    - key: Service/infra/protocols/84
      protocol: http
      endpoints: []
      refusal:
        status: 500
        reason: 'Service infra/protocols port 84: appProtocol "example.com/gopher" is not supported'
    - key: Service/infra/protocols/85/h2c
      protocol: h2c
      endpoints: []
    - key: Service/infra/protocols/86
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
          - 'ResolvedRefs False UnsupportedProtocol: spec.rules[0].backendRefs[2]: Service infra/protocols port 82: appProtocol "kubernetes.io/wss" requires a BackendTLSPolicy for the Service; spec.rules[0].backendRefs[3]: Service infra/protocols port 83: appProtocol "HTTPS" requires a BackendTLSPolicy for the Service; spec.rules[0].backendRefs[4]: Service infra/protocols port 84: appProtocol "example.com/gopher" is not supported'
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - 'Warning HTTPRoute infra/shop Rejected: spec.rules[0].backendRefs[2]: Service infra/protocols port 82: appProtocol "kubernetes.io/wss" requires a BackendTLSPolicy for the Service; spec.rules[0].backendRefs[3]: Service infra/protocols port 83: appProtocol "HTTPS" requires a BackendTLSPolicy for the Service; spec.rules[0].backendRefs[4]: Service infra/protocols port 84: appProtocol "example.com/gopher" is not supported'
