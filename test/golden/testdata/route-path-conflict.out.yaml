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
              - tcp/[::]:80|*|a.test
              - tcp/[::]:80|*|also-twice.test
              - tcp/[::]:80|*|b.test
              - tcp/[::]:80|*|twice.test
  virtualHosts:
    - key: tcp/[::]:80|*|a.test
      hostname: a.test
      routes:
        - HTTPRoute/infra/newer@Gateway/infra/edge
        - HTTPRoute/infra/older@Gateway/infra/edge
    - key: tcp/[::]:80|*|also-twice.test
      hostname: also-twice.test
      routes:
        - HTTPRoute/infra/twice@Gateway/infra/edge
    - key: tcp/[::]:80|*|b.test
      hostname: b.test
      routes:
        - HTTPRoute/infra/newer@Gateway/infra/edge
    - key: tcp/[::]:80|*|twice.test
      hostname: twice.test
      routes:
        - HTTPRoute/infra/twice@Gateway/infra/edge
  routes:
    - key: HTTPRoute/infra/newer@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: newer
      createdAt: 1767312000000
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /z
              headers: []
              queryParams: []
            - path:
                type: prefix
                value: /x
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
        - index: 1
          matches:
            - path:
                type: prefix
                value: /y
              headers:
                - name: b
                  type: exact
                  value: b
                - name: a
                  type: exact
                  value: a
              queryParams: []
            - path:
                type: prefix
                value: /y
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
    - key: HTTPRoute/infra/older@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: older
      createdAt: 1767225600000
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /x
              headers: []
              queryParams: []
            - path:
                type: prefix
                value: /y
              headers:
                - name: a
                  type: exact
                  value: a
                - name: b
                  type: exact
                  value: b
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
    - key: HTTPRoute/infra/twice@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: twice
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /a
              headers: []
              queryParams: []
            - path:
                type: prefix
                value: /a
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              refusal:
                status: 500
                reason: "spec.rules[0].backendRefs[0]: Service infra/web does not exist"
              unresolved: Service/infra/web/80
          timeouts: {}
        - index: 1
          matches:
            - path:
                type: prefix
                value: /b
              headers: []
              queryParams: []
            - path:
                type: prefix
                value: /a
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              refusal:
                status: 500
                reason: "spec.rules[1].backendRefs[0]: Service infra/web does not exist"
              unresolved: Service/infra/web/80
          timeouts: {}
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
  - object: HTTPRoute infra/newer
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
  - object: HTTPRoute infra/older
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
  - object: HTTPRoute infra/twice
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
          - "ResolvedRefs False BackendNotFound: spec.rules[0].backendRefs[0]: Service infra/web does not exist; spec.rules[1].backendRefs[0]: Service infra/web does not exist"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute infra/newer PathConflict: A match in spec.rules[0] duplicates one of the older HTTPRoute infra/older on host a.test, which takes precedence"
  - "Warning HTTPRoute infra/newer PathConflict: A match in spec.rules[1] duplicates one of the older HTTPRoute infra/older on host a.test, which takes precedence"
  - "Warning HTTPRoute infra/twice PathConflict: A match in spec.rules[1] duplicates one of spec.rules[0], which takes precedence"
  - "Warning HTTPRoute infra/twice ServiceNotFound: spec.rules[0].backendRefs[0]: Service infra/web does not exist; spec.rules[1].backendRefs[0]: Service infra/web does not exist"
