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
            - Gateway/shop/edge/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|admin.test
              - tcp/[::]:80|*|shop.test
  virtualHosts:
    - key: tcp/[::]:80|*|admin.test
      hostname: admin.test
      routes:
        - HTTPRoute/shop/admin@Gateway/shop/edge
    - key: tcp/[::]:80|*|shop.test
      hostname: shop.test
      routes:
        - HTTPRoute/shop/shop@Gateway/shop/edge
  routes:
    - key: HTTPRoute/shop/admin@Gateway/shop/edge
      kind: HTTPRoute
      namespace: shop
      name: admin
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
          refusal:
            status: 500
            reason: "SecurityPolicy shop/login of gateway.envoyproxy.io restricts access to this route and cannot be enforced, so requests get 500. Add a TricksterTrafficPolicy with authentication or ipACL, or accept the difference with the annotation trickstercache.org/ignore-policies: SecurityPolicy/login"
    - key: HTTPRoute/shop/shop@Gateway/shop/edge
      kind: HTTPRoute
      namespace: shop
      name: shop
      createdAt: 0
      rules:
        - index: 0
          name: public
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
        - index: 1
          name: orders
          matches:
            - path:
                type: prefix
                value: /orders
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "SecurityPolicy shop/login of gateway.envoyproxy.io restricts access to this route and cannot be enforced, so requests get 500. Add a TricksterTrafficPolicy with authentication or ipACL, or accept the difference with the annotation trickstercache.org/ignore-policies: SecurityPolicy/login"
statuses:
  - object: Gateway shop/edge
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
  - object: GatewayClass ours
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute shop/admin
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False PolicyNotApplied: SecurityPolicy shop/login of gateway.envoyproxy.io restricts access to this route and cannot be enforced, so requests get 500. Add a TricksterTrafficPolicy with authentication or ipACL, or accept the difference with the annotation trickstercache.org/ignore-policies: SecurityPolicy/login"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute shop/shop
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
          - "PartiallyInvalid True PolicyNotApplied: Dropped Rule 1: SecurityPolicy shop/login of gateway.envoyproxy.io restricts access to this route and cannot be enforced, so requests get 500. Add a TricksterTrafficPolicy with authentication or ipACL, or accept the difference with the annotation trickstercache.org/ignore-policies: SecurityPolicy/login"
events:
  - "Warning Gateway shop/edge PolicyNotApplied: BackendTrafficPolicy shop/tuning of gateway.envoyproxy.io targets this Gateway but is not enforced, because trickster-gateway does not support it"
  - "Normal GatewayClass /ours Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute shop/admin PolicyNotApplied: SecurityPolicy shop/login of gateway.envoyproxy.io restricts access to this route and cannot be enforced, so requests get 500. Add a TricksterTrafficPolicy with authentication or ipACL, or accept the difference with the annotation trickstercache.org/ignore-policies: SecurityPolicy/login"
  - "Warning HTTPRoute shop/shop PolicyNotApplied: Dropped Rule 1: SecurityPolicy shop/login of gateway.envoyproxy.io restricts access to this route and cannot be enforced, so requests get 500. Add a TricksterTrafficPolicy with authentication or ipACL, or accept the difference with the annotation trickstercache.org/ignore-policies: SecurityPolicy/login"
