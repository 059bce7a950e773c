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
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|*.x.test
              - tcp/[::]:80|*|blog.x.test
              - tcp/[::]:80|*|pay.x.test
        - hostname: shop.x.test
          listeners:
            - ListenerSet/blog/foreign/host
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:8080
      address: "::"
      port: 8080
      transport: tcp
      protocol: http
      servers:
        - hostname: blog.x.test
          listeners:
            - ListenerSet/blog/foreign/port
          application:
            type: http
            virtualHosts: []
  virtualHosts:
    - key: tcp/[::]:80|*|*.x.test
      hostname: "*.x.test"
      routes:
        - HTTPRoute/shop/wildcard@Gateway/infra/shared
    - key: tcp/[::]:80|*|blog.x.test
      hostname: blog.x.test
      routes:
        - HTTPRoute/blog/partly@Gateway/infra/shared
    - key: tcp/[::]:80|*|pay.x.test
      hostname: pay.x.test
      routes:
        - HTTPRoute/blog/partly@Gateway/infra/shared
  routes:
    - key: HTTPRoute/blog/partly@Gateway/infra/shared
      kind: HTTPRoute
      namespace: blog
      name: partly
      createdAt: 1767225600000
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /blog
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
        - index: 1
          matches:
            - path:
                type: prefix
                value: /orders
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
    - key: HTTPRoute/shop/wildcard@Gateway/infra/shared
      kind: HTTPRoute
      namespace: shop
      name: wildcard
      createdAt: 1767916800000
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
    attachedListenerSets: 1
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute blog/partly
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
          - "Granted False GrantMissing: Hostname pay.x.test is not granted to namespace blog, so hostname_grants: block would refuse it; Path shop.x.test/orders is not granted to namespace blog, so hostname_grants: block would refuse it"
  - object: HTTPRoute blog/refused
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
          - "Granted False GrantMissing: Path shop.x.test/auth is not granted to namespace blog, so hostname_grants: block would refuse it"
  - object: HTTPRoute shop/wildcard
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
  - object: ListenerSet blog/foreign
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted True Accepted: The ListenerSet is accepted"
      - "Programmed True Programmed: The ListenerSet is programmed"
    listeners:
      - name: host
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "Granted False GrantMissing: Hostname shop.x.test is not granted to namespace blog, so hostname_grants: block would refuse it"
        sockets:
          - tcp/[::]:80
      - name: port
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "Granted False GrantMissing: Port 8080 is not granted to namespace blog, so hostname_grants: block would refuse it"
        sockets:
          - tcp/[::]:8080
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute blog/partly GrantMissing: Hostname pay.x.test is not granted to namespace blog, so hostname_grants: block would refuse it; Path shop.x.test/orders is not granted to namespace blog, so hostname_grants: block would refuse it"
  - "Warning HTTPRoute blog/refused GrantMissing: Path shop.x.test/auth is not granted to namespace blog, so hostname_grants: block would refuse it"
  - "Warning ListenerSet blog/foreign GrantMissing: Listener host: Hostname shop.x.test is not granted to namespace blog, so hostname_grants: block would refuse it"
  - "Warning ListenerSet blog/foreign GrantMissing: Listener port: Port 8080 is not granted to namespace blog, so hostname_grants: block would refuse it"
  - 'Warning Namespace /shop InvalidAnnotation: metadata.annotations["trickstercache.org/hosts"]: entry "https://shop.test" is skipped: remove the scheme'
