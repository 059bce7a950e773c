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
            - Gateway/ingress:/trickster/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|old.a.test
        - hostname: "*.a.test"
          listeners:
            - Gateway/a/edge/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*.a.test|new.a.test
              - tcp/[::]:80|*.a.test|old.a.test
  virtualHosts:
    - key: tcp/[::]:80|*.a.test|new.a.test
      hostname: new.a.test
      routes:
        - HTTPRoute/a/web@Gateway/a/edge
    - key: tcp/[::]:80|*.a.test|old.a.test
      hostname: old.a.test
      routes:
        - HTTPRoute/a/ingress:same-team@Gateway/ingress:/trickster
    - key: tcp/[::]:80|*|old.a.test
      hostname: old.a.test
      routes:
        - HTTPRoute/a/ingress:same-team@Gateway/ingress:/trickster
  routes:
    - key: HTTPRoute/a/ingress:same-team@Gateway/ingress:/trickster
      kind: HTTPRoute
      namespace: a
      name: ingress:same-team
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
          backends:
            - weight: 1
              filters: []
              upstream: Service/a/web/80
          timeouts: {}
    - key: HTTPRoute/a/web@Gateway/a/edge
      kind: HTTPRoute
      namespace: a
      name: web
      createdAt: 1767398400000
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
              upstream: Service/a/web/80
          timeouts: {}
  upstreams:
    - key: Service/a/web/80
      protocol: http
      endpoints: []
statuses:
  - object: Gateway a/edge
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with the Ingresses of class trickster, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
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
  - object: HTTPRoute a/web
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: a
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: Ingress a/same-team
    generation: 1
    shape: ingress
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    conditions:
      - "Accepted True Accepted: The route is accepted"
      - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: Ingress b/other-team
    generation: 1
    shape: ingress
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    conditions:
      - "Accepted False NotAllowedByListeners: Hostname x.a.test is under *.a.test, which another namespace owns"
      - "ResolvedRefs False BackendNotFound: spec.rules[0].http.paths[0].backend: Service b/web does not exist"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute a/web HostnameConflict: Hostname old.a.test belongs to an Ingress in namespace a"
  - "Warning Ingress b/other-team HostnameConflict: Hostname x.a.test is under *.a.test, which another namespace owns"
  - "Warning Ingress b/other-team ServiceNotFound: spec.rules[0].http.paths[0].backend: Service b/web does not exist"
