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
            - Gateway/infra/edge/same
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|*
    - key: tcp/[::]:8080
      address: "::"
      port: 8080
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/all
          application:
            type: http
            virtualHosts:
              - tcp/[::]:8080|*|*
    - key: tcp/[::]:8081
      address: "::"
      port: 8081
      transport: tcp
      protocol: http
      servers:
        - hostname: red.test
          listeners:
            - Gateway/infra/edge/red
          application:
            type: http
            virtualHosts:
              - tcp/[::]:8081|red.test|red.test
    - key: tcp/[::]:8082
      address: "::"
      port: 8082
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/grpc
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:8083
      address: "::"
      port: 8083
      transport: tcp
      protocol: http
      servers:
        - hostname: "*.example.test"
          listeners:
            - Gateway/infra/edge/host
          application:
            type: http
            virtualHosts:
              - tcp/[::]:8083|*.example.test|*.example.test
    - key: tcp/[::]:8084
      address: "::"
      port: 8084
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/closed/http
          application:
            type: http
            virtualHosts: []
  virtualHosts:
    - key: tcp/[::]:8080|*|*
      hostname: ""
      routes:
        - HTTPRoute/infra/by-port@Gateway/infra/edge
    - key: tcp/[::]:8081|red.test|red.test
      hostname: red.test
      routes:
        - HTTPRoute/red-team/everywhere@Gateway/infra/edge
    - key: tcp/[::]:8083|*.example.test|*.example.test
      hostname: "*.example.test"
      routes:
        - HTTPRoute/red-team/everywhere@Gateway/infra/edge
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/infra/foreign-parents@Gateway/infra/edge
  routes:
    - key: HTTPRoute/infra/by-port@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: by-port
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
    - key: HTTPRoute/infra/foreign-parents@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: foreign-parents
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
    - key: HTTPRoute/red-team/everywhere@Gateway/infra/edge
      kind: HTTPRoute
      namespace: red-team
      name: everywhere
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
statuses:
  - object: Gateway infra/closed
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
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:8084
    attachedListenerSets: 0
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
      - name: same
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: all
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:8080
      - name: red
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:8081
      - name: grpc
        supportedKinds: GRPCRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:8082
      - name: host
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:8083
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute blue-team/namespace-not-allowed
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: red
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NotAllowedByListeners: parentRefs: listeners red do not allow HTTPRoutes from namespace blue-team; change their allowedRoutes.namespaces"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: closed
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NotAllowedByListeners: parentRefs: listeners http do not allow HTTPRoutes from namespace blue-team; change their allowedRoutes.namespaces"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/by-port
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          port: 8080
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/foreign-parents
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: same
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/kind-not-allowed
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: grpc
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NotAllowedByListeners: parentRefs: the protocol and allowedRoutes.kinds of listeners grpc allow GRPCRoutes, not HTTPRoutes"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/no-common-hostname
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: host
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NoMatchingListenerHostname: No hostname in spec.hostnames (example.test, other.test) matches a listener of the parent"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/no-such-port
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          port: 81
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NoMatchingParent: parentRefs: Gateway edge has no listener with port 81"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/no-such-section
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: nowhere
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NoMatchingParent: parentRefs: Gateway edge has no listener with name nowhere"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/section-and-port-disagree
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: all
          port: 80
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NoMatchingParent: parentRefs: Gateway edge has no listener with name all and port 80"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute red-team/everywhere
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
  - "Warning HTTPRoute blue-team/namespace-not-allowed Rejected: parentRefs: listeners http do not allow HTTPRoutes from namespace blue-team; change their allowedRoutes.namespaces"
  - "Warning HTTPRoute blue-team/namespace-not-allowed Rejected: parentRefs: listeners red do not allow HTTPRoutes from namespace blue-team; change their allowedRoutes.namespaces"
  - "Warning HTTPRoute infra/kind-not-allowed Rejected: parentRefs: the protocol and allowedRoutes.kinds of listeners grpc allow GRPCRoutes, not HTTPRoutes"
  - "Warning HTTPRoute infra/no-common-hostname Rejected: No hostname in spec.hostnames (example.test, other.test) matches a listener of the parent"
  - "Warning HTTPRoute infra/no-such-port Rejected: parentRefs: Gateway edge has no listener with port 81"
  - "Warning HTTPRoute infra/no-such-section Rejected: parentRefs: Gateway edge has no listener with name nowhere"
  - "Warning HTTPRoute infra/section-and-port-disagree Rejected: parentRefs: Gateway edge has no listener with name all and port 80"
  - "Warning HTTPRoute red-team/everywhere HostnameConflict: Hostname * belongs to routes in namespace infra"
