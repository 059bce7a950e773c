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
            - Gateway/infra/shared/any
            - Gateway/red/of-red/any
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|*.blue.test
              - tcp/[::]:80|*|a.blue.test
              - tcp/[::]:80|*|first.test
  virtualHosts:
    - key: tcp/[::]:80|*|*.blue.test
      hostname: "*.blue.test"
      routes:
        - HTTPRoute/blue/first@Gateway/infra/shared
    - key: tcp/[::]:80|*|a.blue.test
      hostname: a.blue.test
      routes:
        - HTTPRoute/red/second@Gateway/infra/shared
    - key: tcp/[::]:80|*|first.test
      hostname: first.test
      routes:
        - HTTPRoute/blue/first@Gateway/infra/shared
        - HTTPRoute/red/second@Gateway/infra/shared
  routes:
    - key: HTTPRoute/blue/first@Gateway/infra/shared
      kind: HTTPRoute
      namespace: blue
      name: first
      createdAt: 1767312000000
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
    - key: HTTPRoute/red/second@Gateway/infra/shared
      kind: HTTPRoute
      namespace: red
      name: second
      createdAt: 1767398400000
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /x
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
statuses:
  - object: Gateway infra/shared
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with Gateway red/of-red, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: any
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
  - object: Gateway red/of-red
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with Gateway infra/shared, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: any
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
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
  - object: HTTPRoute blue/first
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: shared
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute red/second
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: shared
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute red/third
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: red
          name: of-red
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False HostnameConflict: Hostname b.blue.test is under *.blue.test, which another namespace owns; Hostname first.test belongs to a Gateway in namespace infra"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute red/third HostnameConflict: Hostname b.blue.test is under *.blue.test, which another namespace owns; Hostname first.test belongs to a Gateway in namespace infra"
