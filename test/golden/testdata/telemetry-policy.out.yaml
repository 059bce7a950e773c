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
    - key: tcp/[::]:81
      address: "::"
      port: 81
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/lost/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:81|*|*
    - key: tcp/[::]:82
      address: "::"
      port: 82
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/bound/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:82|*|*
  virtualHosts:
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/shop/shop@Gateway/shop/edge
    - key: tcp/[::]:81|*|*
      hostname: ""
      routes:
        - HTTPRoute/shop/shop@Gateway/shop/lost
    - key: tcp/[::]:82|*|*
      hostname: ""
      routes:
        - HTTPRoute/shop/shop@Gateway/shop/bound
  routes:
    - key: HTTPRoute/shop/shop@Gateway/shop/bound
      kind: HTTPRoute
      namespace: shop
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
          filters:
            - type: trace
              tracer: otel
          backends: []
          timeouts: {}
    - key: HTTPRoute/shop/shop@Gateway/shop/edge
      kind: HTTPRoute
      namespace: shop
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
          filters:
            - type: trace
              tracer: XTelemetryPolicy/shop/a-first
              policy:
                upstream: Service/shop/otel/4317/h2c
                isGrpc: true
                authority: otel.shop:4317
                headers: []
                serviceName: trickster-gateway
                sampleRate: 0.05
                attributes: []
          backends: []
          timeouts: {}
    - key: HTTPRoute/shop/shop@Gateway/shop/lost
      kind: HTTPRoute
      namespace: shop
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
          backends: []
          timeouts: {}
  upstreams:
    - key: Service/shop/otel/4317/h2c
      protocol: h2c
      endpoints: []
statuses:
  - object: Gateway shop/bound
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
          - tcp/[::]:82
    attachedListenerSets: 0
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
  - object: Gateway shop/lost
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
          - tcp/[::]:81
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: GatewayClass traced
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute shop/shop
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
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: lost
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: bound
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: XTelemetryPolicy shop/a-first
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: XTelemetryPolicy shop/b-second
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Conflicted: The older XTelemetryPolicy shop/a-first targets the same Gateway"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: XTelemetryPolicy shop/no-grant
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: lost
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "ResolvedRefs False RefNotPermitted: spec.tracing.provider.backendRef: no ReferenceGrant in namespace other permits Service other/otel"
  - object: XTelemetryPolicy shop/switches-off
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: bound
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: GatewayClass traced sets tracing_name; replacing it needs optional_telemetry: true"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Normal GatewayClass /traced Accepted: The GatewayClass is accepted by this controller"
  - "Warning XTelemetryPolicy shop/b-second Conflicted: The older XTelemetryPolicy shop/a-first targets the same Gateway"
  - "Warning XTelemetryPolicy shop/no-grant Rejected: spec.tracing.provider.backendRef: no ReferenceGrant in namespace other permits Service other/otel"
  - "Warning XTelemetryPolicy shop/switches-off Invalid: GatewayClass traced sets tracing_name; replacing it needs optional_telemetry: true"
