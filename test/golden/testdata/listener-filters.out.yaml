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
            - Gateway/infra/edge/any
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|*
        - hostname: extension.test
          listeners:
            - Gateway/infra/edge/extension
          application:
            type: http
            virtualHosts: []
        - hostname: foreign.test
          listeners:
            - Gateway/infra/edge/foreign
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|foreign.test|foreign.test
        - hostname: guarded.test
          listeners:
            - Gateway/infra/edge/guarded
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|guarded.test|guarded.test
        - hostname: missing.test
          listeners:
            - Gateway/infra/edge/missing
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|missing.test|missing.test
  virtualHosts:
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/infra/shop@Gateway/infra/edge
    - key: tcp/[::]:80|foreign.test|foreign.test
      hostname: foreign.test
      routes:
        - HTTPRoute/infra/shop@Gateway/infra/edge
      listenerFilters:
        listener: Gateway/infra/edge/foreign
        filters:
          - type: external-auth
            protocol: http
            path: ""
            allowedRequestHeaders: []
            allowedResponseHeaders: []
            forwardBodyBytes: 0
    - key: tcp/[::]:80|guarded.test|guarded.test
      hostname: guarded.test
      routes:
        - HTTPRoute/infra/shop@Gateway/infra/edge
      listenerFilters:
        listener: Gateway/infra/edge/guarded
        filters:
          - type: external-auth
            protocol: http
            upstream: Service/infra/auth/80
            path: ""
            allowedRequestHeaders: []
            allowedResponseHeaders: []
            forwardBodyBytes: 0
    - key: tcp/[::]:80|missing.test|missing.test
      hostname: missing.test
      routes:
        - HTTPRoute/infra/shop@Gateway/infra/edge
      listenerFilters:
        listener: Gateway/infra/edge/missing
        filters:
          - type: external-auth
            protocol: http
            path: ""
            allowedRequestHeaders: []
            allowedResponseHeaders: []
            forwardBodyBytes: 0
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
              upstream: Service/infra/shop/80
          timeouts: {}
  upstreams:
    - key: Service/infra/auth/80
      protocol: http
      endpoints: []
    - key: Service/infra/shop/80
      protocol: http
      endpoints: []
statuses:
  - object: Gateway infra/edge
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True ListenersNotValid: Listeners extension are invalid, and the others are served; see the listener conditions"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs False ListenersNotResolved: Listeners missing, foreign have unresolved references; see the listener conditions"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: any
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: guarded
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: missing
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidListenerFilterRef: filters.requests[0].externalAuth.backendRef: Service infra/nobody does not exist"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: foreign
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False RefNotPermitted: filters.requests[0].externalAuth.backendRef: no ReferenceGrant in namespace other permits Service other/auth"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: extension
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted False UnsupportedValue: filters.requests[0]: ExtensionRef Firewall is not supported"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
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
  - "Warning Gateway infra/edge InvalidCertificate: Listener foreign: filters.requests[0].externalAuth.backendRef: no ReferenceGrant in namespace other permits Service other/auth"
  - "Warning Gateway infra/edge Rejected: Listener extension: filters.requests[0]: ExtensionRef Firewall is not supported"
  - "Warning Gateway infra/edge Rejected: Listener missing: filters.requests[0].externalAuth.backendRef: Service infra/nobody does not exist"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
