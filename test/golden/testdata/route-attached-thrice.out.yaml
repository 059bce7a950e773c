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
            - Gateway/infra/edge2/http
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
            - Gateway/infra/edge/alt
          application:
            type: http
            virtualHosts:
              - tcp/[::]:8080|*|*
  virtualHosts:
    - key: tcp/[::]:8080|*|*
      hostname: ""
      routes:
        - HTTPRoute/team-a/thrice@Gateway/infra/edge
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/team-a/thrice@Gateway/infra/edge
        - HTTPRoute/team-a/thrice@Gateway/infra/edge2
  routes:
    - key: HTTPRoute/team-a/thrice@Gateway/infra/edge
      kind: HTTPRoute
      namespace: team-a
      name: thrice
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
                reason: "spec.rules[0].backendRefs[0]: Service team-a/ghost does not exist"
              unresolved: Service/team-a/ghost/80
          timeouts: {}
    - key: HTTPRoute/team-a/thrice@Gateway/infra/edge2
      kind: HTTPRoute
      namespace: team-a
      name: thrice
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
                reason: "spec.rules[0].backendRefs[0]: Service team-a/ghost does not exist"
              unresolved: Service/team-a/ghost/80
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
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with Gateway infra/edge2, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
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
      - name: alt
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:8080
    attachedListenerSets: 0
  - object: Gateway infra/edge2
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with Gateway infra/edge, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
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
  - object: HTTPRoute team-a/thrice
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: http
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs False BackendNotFound: spec.rules[0].backendRefs[0]: Service team-a/ghost does not exist"
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: alt
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs False BackendNotFound: spec.rules[0].backendRefs[0]: Service team-a/ghost does not exist"
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge2
          sectionName: http
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs False BackendNotFound: spec.rules[0].backendRefs[0]: Service team-a/ghost does not exist"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute team-a/thrice ServiceNotFound: spec.rules[0].backendRefs[0]: Service team-a/ghost does not exist"
