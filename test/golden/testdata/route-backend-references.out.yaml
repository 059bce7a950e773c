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
  virtualHosts:
    - key: tcp/[::]:80|*|a.test
      hostname: a.test
      routes:
        - HTTPRoute/infra/bad-backends@Gateway/infra/edge
    - key: tcp/[::]:80|*|b.test
      hostname: b.test
      routes:
        - HTTPRoute/infra/kind-only@Gateway/infra/edge
    - key: tcp/[::]:80|*|c.test
      hostname: c.test
      routes:
        - HTTPRoute/infra/grant-only@Gateway/infra/edge
  routes:
    - key: HTTPRoute/infra/bad-backends@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: bad-backends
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
            - weight: 50
              filters: []
              upstream: Service/infra/v1/80
            - weight: 50
              filters: []
              refusal:
                status: 500
                reason: "spec.rules[0].backendRefs[1]: Service infra/ghost does not exist"
              unresolved: Service/infra/ghost/80
          timeouts: {}
        - index: 1
          matches:
            - path:
                type: prefix
                value: /kind
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              refusal:
                status: 500
                reason: 'spec.rules[1].backendRefs[0]: Widget of group "example.net" is not a supported backend; use a core Service or an XBackend'
              unresolved: Widget/infra/v1
          timeouts: {}
        - index: 2
          matches:
            - path:
                type: prefix
                value: /group
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              refusal:
                status: 500
                reason: 'spec.rules[2].backendRefs[0]: ServiceImport of group "multicluster.x-k8s.io" is not a supported backend; use a core Service or an XBackend'
              unresolved: ServiceImport/infra/v1
          timeouts: {}
        - index: 3
          matches:
            - path:
                type: prefix
                value: /port
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              refusal:
                status: 500
                reason: "spec.rules[3].backendRefs[0]: Service infra/v1 has no port 81"
              unresolved: Service/infra/v1/81
          timeouts: {}
        - index: 4
          matches:
            - path:
                type: prefix
                value: /grant
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              refusal:
                status: 500
                reason: "spec.rules[4].backendRefs[0]: no ReferenceGrant in namespace web permits Service web/v1"
              unresolved: Service/web/v1/80
          timeouts: {}
        - index: 5
          matches:
            - path:
                type: prefix
                value: /grant-first
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              refusal:
                status: 500
                reason: "spec.rules[5].backendRefs[0]: no ReferenceGrant in namespace web permits Widget web/ghost"
              unresolved: Widget/web/ghost
          timeouts: {}
        - index: 6
          matches:
            - path:
                type: prefix
                value: /external
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              refusal:
                status: 500
                reason: "spec.rules[6].backendRefs[0]: Service infra/external is of type ExternalName, which is off by default: set kubernetes.external_names: true"
              unresolved: Service/infra/external/80
          timeouts: {}
        - index: 7
          matches:
            - path:
                type: prefix
                value: /zero
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 0
              filters: []
              upstream: Service/infra/v1/80
          timeouts: {}
        - index: 8
          matches:
            - path:
                type: prefix
                value: /none
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
    - key: HTTPRoute/infra/grant-only@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: grant-only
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
                reason: "spec.rules[0].backendRefs[0]: no ReferenceGrant in namespace web permits Service web/v1"
              unresolved: Service/web/v1/80
          timeouts: {}
    - key: HTTPRoute/infra/kind-only@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: kind-only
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
                reason: 'spec.rules[0].backendRefs[0]: Widget of group "example.net" is not a supported backend; use a core Service or an XBackend'
              unresolved: Widget/infra/v1
          timeouts: {}
  upstreams:
    - key: Service/infra/v1/80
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
  - object: HTTPRoute infra/bad-backends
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
          - 'ResolvedRefs False BackendNotFound: spec.rules[0].backendRefs[1]: Service infra/ghost does not exist; spec.rules[1].backendRefs[0]: Widget of group "example.net" is not a supported backend; use a core Service or an XBackend; spec.rules[2].backendRefs[0]: ServiceImport of group "multicluster.x-k8s.io" is not a supported backend; use a core Service or an XBackend; spec.rules[3].backendRefs[0]: Service infra/v1 has no port 81; spec.rules[4].backendRefs[0]: no ReferenceGrant in namespace web permits Service web/v1; spec.rules[5].backendRefs[0]: no ReferenceGrant in namespace web permits Widget web/ghost; spec.rules[6].backendRefs[0]: Service infra/external is of type ExternalName, which is off by default: set kubernetes.external_names: true'
  - object: HTTPRoute infra/grant-only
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
          - "ResolvedRefs False RefNotPermitted: spec.rules[0].backendRefs[0]: no ReferenceGrant in namespace web permits Service web/v1"
  - object: HTTPRoute infra/kind-only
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
          - 'ResolvedRefs False InvalidKind: spec.rules[0].backendRefs[0]: Widget of group "example.net" is not a supported backend; use a core Service or an XBackend'
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - 'Warning HTTPRoute infra/bad-backends ServiceNotFound: spec.rules[0].backendRefs[1]: Service infra/ghost does not exist; spec.rules[1].backendRefs[0]: Widget of group "example.net" is not a supported backend; use a core Service or an XBackend; spec.rules[2].backendRefs[0]: ServiceImport of group "multicluster.x-k8s.io" is not a supported backend; use a core Service or an XBackend; spec.rules[3].backendRefs[0]: Service infra/v1 has no port 81; spec.rules[4].backendRefs[0]: no ReferenceGrant in namespace web permits Service web/v1; spec.rules[5].backendRefs[0]: no ReferenceGrant in namespace web permits Widget web/ghost; spec.rules[6].backendRefs[0]: Service infra/external is of type ExternalName, which is off by default: set kubernetes.external_names: true'
  - "Warning HTTPRoute infra/grant-only Rejected: spec.rules[0].backendRefs[0]: no ReferenceGrant in namespace web permits Service web/v1"
  - 'Warning HTTPRoute infra/kind-only Rejected: spec.rules[0].backendRefs[0]: Widget of group "example.net" is not a supported backend; use a core Service or an XBackend'
