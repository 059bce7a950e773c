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
        - HTTPRoute/infra/third@Gateway/infra/edge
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
              upstream: Service/infra/v1/80
              retryBudget:
                service: Service/infra/v1
                percent: 30
                intervalMs: 5000
                minRetriesPerSecond: 2
          timeouts: {}
          retry:
            attempts: 2
            codes:
              - 503
          sessionPersistence:
            type: cookie
            name: from-policy
            lifetime: session
          sessionIdentity:
            id: lnr9ep
        - index: 1
          matches:
            - path:
                type: prefix
                value: /own
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/v1/80
              retryBudget:
                service: Service/infra/v1
                percent: 30
                intervalMs: 5000
                minRetriesPerSecond: 2
          timeouts: {}
          sessionPersistence:
            type: cookie
            name: own
            lifetime: session
          sessionIdentity:
            id: 1ox9dv8
        - index: 2
          matches:
            - path:
                type: prefix
                value: /faulty
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/v2/80
          timeouts: {}
    - key: HTTPRoute/infra/third@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: third
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /v3
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/v3/80
          timeouts: {}
  upstreams:
    - key: Service/infra/v1/80
      protocol: http
      endpoints: []
    - key: Service/infra/v2/80
      protocol: http
      endpoints: []
    - key: Service/infra/v3/80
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
        attachedRoutes: 2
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
  - object: HTTPRoute infra/third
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
  - object: XBackendTrafficPolicy infra/faulty
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: sessionPersistence.sessionName is not a valid cookie or header name"
  - object: XBackendTrafficPolicy infra/newer
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Conflicted: The older XBackendTrafficPolicy infra/older has the same target; merge the two policies"
  - object: XBackendTrafficPolicy infra/older
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
  - object: XBackendTrafficPolicy infra/target-missing
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False TargetNotFound: Service infra/ghost in spec.targetRefs does not exist"
  - object: XBackendTrafficPolicy infra/unused
    generation: 1
    shape: policy
    ancestors: []
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning XBackendTrafficPolicy infra/faulty Invalid: sessionPersistence.sessionName is not a valid cookie or header name"
  - "Warning XBackendTrafficPolicy infra/newer Conflicted: The older XBackendTrafficPolicy infra/older has the same target; merge the two policies"
  - "Warning XBackendTrafficPolicy infra/target-missing TargetNotFound: Service infra/ghost in spec.targetRefs does not exist"
