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
            - Gateway/ns/edge/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|*
  virtualHosts:
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/ns/all@Gateway/ns/edge
  routes:
    - key: HTTPRoute/ns/all@Gateway/ns/edge
      kind: HTTPRoute
      namespace: ns
      name: all
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /plain
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/two-ports/80
          timeouts: {}
        - index: 1
          matches:
            - path:
                type: prefix
                value: /tls
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/two-ports/443
          timeouts: {}
        - index: 2
          matches:
            - path:
                type: prefix
                value: /whole-first/web
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/whole-first/80
          timeouts: {}
        - index: 3
          matches:
            - path:
                type: prefix
                value: /whole-first/tls
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/whole-first/443
          timeouts: {}
        - index: 4
          matches:
            - path:
                type: prefix
                value: /section-first/web
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/section-first/80
          timeouts: {}
        - index: 5
          matches:
            - path:
                type: prefix
                value: /section-first/tls
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/section-first/443
          timeouts: {}
  upstreams:
    - key: Service/ns/section-first/443
      protocol: http
      endpoints: []
      tls:
        serverName: older.test
        subjectAltNames: []
    - key: Service/ns/section-first/80
      protocol: http
      endpoints: []
      tls:
        serverName: younger.test
        subjectAltNames: []
    - key: Service/ns/two-ports/443
      protocol: http
      endpoints: []
      tls:
        serverName: two-ports.ns.test
        subjectAltNames: []
    - key: Service/ns/two-ports/80
      protocol: http
      endpoints: []
    - key: Service/ns/whole-first/443
      protocol: http
      endpoints: []
      tls:
        serverName: younger.test
        subjectAltNames: []
    - key: Service/ns/whole-first/80
      protocol: http
      endpoints: []
      tls:
        serverName: older.test
        subjectAltNames: []
statuses:
  - object: BackendTLSPolicy ns/by-number
    generation: 1
    shape: policy
    ancestors: []
  - object: BackendTLSPolicy ns/older
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: BackendTLSPolicy ns/only-tls
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: BackendTLSPolicy ns/younger
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: Gateway ns/edge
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
  - object: HTTPRoute ns/all
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
