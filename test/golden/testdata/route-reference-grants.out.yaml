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
              - tcp/[::]:80|*|b.test
              - tcp/[::]:80|*|c.test
              - tcp/[::]:80|*|d.test
              - tcp/[::]:80|*|e.test
  virtualHosts:
    - key: tcp/[::]:80|*|a.test
      hostname: a.test
      routes:
        - HTTPRoute/infra/permitted@Gateway/infra/edge
    - key: tcp/[::]:80|*|b.test
      hostname: b.test
      routes:
        - GRPCRoute/infra/wrong-kind@Gateway/infra/edge
    - key: tcp/[::]:80|*|c.test
      hostname: c.test
      routes:
        - HTTPRoute/infra/wrong-name@Gateway/infra/edge
    - key: tcp/[::]:80|*|d.test
      hostname: d.test
      routes:
        - HTTPRoute/infra/mirror@Gateway/infra/edge
    - key: tcp/[::]:80|*|e.test
      hostname: e.test
      routes:
        - HTTPRoute/infra/nested@Gateway/infra/edge
  routes:
    - key: GRPCRoute/infra/wrong-kind@Gateway/infra/edge
      kind: GRPCRoute
      namespace: infra
      name: wrong-kind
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
              refusal:
                status: 500
                reason: "spec.rules[0].backendRefs[0]: no ReferenceGrant in namespace http-only permits Service http-only/v1"
              unresolved: Service/http-only/v1/80
          timeouts: {}
    - key: HTTPRoute/infra/mirror@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: mirror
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
            - type: mirror
              numerator: 100
              denominator: 100
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/v1/80
          timeouts: {}
    - key: HTTPRoute/infra/nested@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: nested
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
                - type: mirror
                  upstream: Service/infra/v1/80
                  numerator: 100
                  denominator: 100
              upstream: Service/http-only/v1/80
          timeouts: {}
    - key: HTTPRoute/infra/permitted@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: permitted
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
              upstream: Service/http-only/v1/80
          timeouts: {}
    - key: HTTPRoute/infra/wrong-name@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: wrong-name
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
              refusal:
                status: 500
                reason: "spec.rules[0].backendRefs[0]: no ReferenceGrant in namespace http-only permits Service http-only/v2"
              unresolved: Service/http-only/v2/80
          timeouts: {}
  upstreams:
    - key: Service/http-only/v1/80
      protocol: http
      endpoints: []
    - key: Service/infra/v1/80
      protocol: http
      endpoints: []
statuses:
  - object: GRPCRoute infra/wrong-kind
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
          - "ResolvedRefs False RefNotPermitted: spec.rules[0].backendRefs[0]: no ReferenceGrant in namespace http-only permits Service http-only/v1"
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
        attachedRoutes: 5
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
  - object: HTTPRoute infra/mirror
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
          - "ResolvedRefs False RefNotPermitted: spec.rules[0].filters[0].backendRef: no ReferenceGrant in namespace near permits Service near/v1"
  - object: HTTPRoute infra/nested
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
  - object: HTTPRoute infra/permitted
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
  - object: HTTPRoute infra/wrong-name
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
          - "ResolvedRefs False RefNotPermitted: spec.rules[0].backendRefs[0]: no ReferenceGrant in namespace http-only permits Service http-only/v2"
events:
  - "Warning GRPCRoute infra/wrong-kind Rejected: spec.rules[0].backendRefs[0]: no ReferenceGrant in namespace http-only permits Service http-only/v1"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute infra/mirror Rejected: spec.rules[0].filters[0].backendRef: no ReferenceGrant in namespace near permits Service near/v1"
  - "Warning HTTPRoute infra/wrong-name Rejected: spec.rules[0].backendRefs[0]: no ReferenceGrant in namespace http-only permits Service http-only/v2"
