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
              - tcp/[::]:80|*|first.test
              - tcp/[::]:80|*|own.blue.test
              - tcp/[::]:80|*|second.test
              - tcp/[::]:80|*|third.test
        - hostname: d.blue.test
          listeners:
            - Gateway/infra/shared/delegated
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|d.blue.test|d.blue.test
        - hostname: red.test
          listeners:
            - Gateway/red/of-red/free
          application:
            type: http
            virtualHosts: []
  virtualHosts:
    - key: tcp/[::]:80|*|*.blue.test
      hostname: "*.blue.test"
      routes:
        - HTTPRoute/blue/first@Gateway/infra/shared
    - key: tcp/[::]:80|*|first.test
      hostname: first.test
      routes:
        - HTTPRoute/blue/first@Gateway/infra/shared
        - HTTPRoute/blue/second-of-the-namespace@Gateway/infra/shared
    - key: tcp/[::]:80|*|own.blue.test
      hostname: own.blue.test
      routes:
        - HTTPRoute/blue/second-of-the-namespace@Gateway/infra/shared
    - key: tcp/[::]:80|*|second.test
      hostname: second.test
      routes:
        - HTTPRoute/red/loses-some@Gateway/infra/shared
    - key: tcp/[::]:80|*|third.test
      hostname: third.test
      routes:
        - HTTPRoute/red/through-another-gateway@Gateway/red/of-red
    - key: tcp/[::]:80|d.blue.test|d.blue.test
      hostname: d.blue.test
      routes:
        - HTTPRoute/red/delegated@Gateway/infra/shared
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
    - key: HTTPRoute/blue/second-of-the-namespace@Gateway/infra/shared
      kind: HTTPRoute
      namespace: blue
      name: second-of-the-namespace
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
    - key: HTTPRoute/red/delegated@Gateway/infra/shared
      kind: HTTPRoute
      namespace: red
      name: delegated
      createdAt: 1767744000000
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
    - key: HTTPRoute/red/loses-some@Gateway/infra/shared
      kind: HTTPRoute
      namespace: red
      name: loses-some
      createdAt: 1767571200000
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
    - key: HTTPRoute/red/through-another-gateway@Gateway/red/of-red
      kind: HTTPRoute
      namespace: red
      name: through-another-gateway
      createdAt: 1767830400000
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
        attachedRoutes: 3
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: delegated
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
  - object: Gateway red/of-red
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True ListenersNotValid: Listeners late are invalid, and the others are served; see the listener conditions"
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
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: late
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False HostnameConflict: Hostname first.test belongs to a Gateway in namespace infra"
          - "Conflicted True HostnameConflict: Hostname first.test belongs to a Gateway in namespace infra"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False HostnameConflict: Hostname first.test belongs to a Gateway in namespace infra"
        sockets: []
      - name: free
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
          sectionName: any
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute blue/second-of-the-namespace
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: shared
          sectionName: any
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute red/delegated
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: shared
          sectionName: delegated
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute red/loses-all
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: shared
          sectionName: any
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False HostnameConflict: Hostname first.test belongs to routes in namespace blue"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute red/loses-some
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: shared
          sectionName: any
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute red/on-the-late-listener
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: red
          name: of-red
          sectionName: late
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False HostnameConflict: Hostname first.test is unavailable on listener late: Hostname first.test belongs to a Gateway in namespace infra"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute red/through-another-gateway
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: red
          name: of-red
          sectionName: any
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute red/under-a-wildcard
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: shared
          sectionName: any
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NotAllowedByListeners: Hostname a.blue.test is under *.blue.test, which another namespace owns"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
events:
  - "Warning Gateway red/of-red HostnameConflict: Listener late: Hostname first.test belongs to a Gateway in namespace infra"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute red/loses-all HostnameConflict: Hostname first.test belongs to routes in namespace blue"
  - "Warning HTTPRoute red/loses-some HostnameConflict: Hostname first.test belongs to routes in namespace blue"
  - "Warning HTTPRoute red/on-the-late-listener HostnameConflict: Hostname first.test is unavailable on listener late: Hostname first.test belongs to a Gateway in namespace infra"
  - "Warning HTTPRoute red/through-another-gateway HostnameConflict: Hostname first.test belongs to a Gateway in namespace infra"
  - "Warning HTTPRoute red/under-a-wildcard HostnameConflict: Hostname a.blue.test is under *.blue.test, which another namespace owns"
