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
              - tcp/[::]:80|*|api.test
              - tcp/[::]:80|*|shop.test
    - key: tcp/[::]:81
      address: "::"
      port: 81
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/idle/http
          application:
            type: http
            virtualHosts: []
  virtualHosts:
    - key: tcp/[::]:80|*|api.test
      hostname: api.test
      routes:
        - GRPCRoute/shop/api@Gateway/shop/edge
    - key: tcp/[::]:80|*|shop.test
      hostname: shop.test
      routes:
        - HTTPRoute/shop/web@Gateway/shop/edge
  routes:
    - key: GRPCRoute/shop/api@Gateway/shop/edge
      kind: GRPCRoute
      namespace: shop
      name: api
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
              upstream: Service/shop/web/80/h2c
          timeouts: {}
          accessControls:
            - ip_acls/office
            - ip-acl/shop/no-bots
            - ip-acl/shop/staff
    - key: HTTPRoute/shop/web@Gateway/shop/edge
      kind: HTTPRoute
      namespace: shop
      name: web
      createdAt: 0
      rules:
        - index: 0
          name: admin
          matches:
            - path:
                type: prefix
                value: /admin
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/shop/web/80
          timeouts: {}
          accessControls:
            - error-pages/shop/friendly
            - ip_acls/office
            - ip-acl/shop/no-bots
            - ip-acl/shop/staff
            - rate-limit/shop/fair/0
            - rate-limit/shop/fair/1
            - body-limit/shop/friendly
            - response-rate/shop/friendly
            - rewriter/shop/friendly
        - index: 1
          name: broken
          matches:
            - path:
                type: prefix
                value: /broken
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "TricksterTrafficPolicy shop/no-list cannot be applied: ConfigMap shop/missing in spec.ipACL.allowFrom does not exist"
        - index: 2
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
              upstream: Service/shop/web/80
          timeouts: {}
          accessControls:
            - error-pages/shop/friendly
            - ip_acls/office
            - ip-acl/shop/no-bots
            - body-limit/shop/friendly
            - response-rate/shop/friendly
            - rewriter/shop/friendly
  upstreams:
    - key: Service/shop/pages/80
      protocol: http
      endpoints: []
    - key: Service/shop/web/80
      protocol: http
      endpoints: []
    - key: Service/shop/web/80/h2c
      protocol: h2c
      endpoints: []
  accessControls:
    - key: body-limit/shop/friendly
      type: body-limit
      maxBytes: 2097152
    - key: error-pages/shop/friendly
      type: error-pages
      pages:
        - statuses:
            - "404"
            - 5xx
          contentType: text/plain; charset=utf-8
          body: |
            192.0.2.0/24   # known for years
            2001:db8::/32
          replacesBackends: true
        - statuses:
            - "403"
          contentType: text/html
          body: <p>No</p>
          replacesBackends: false
        - statuses:
            - unavailable
            - "429"
          service:
            upstream: Service/shop/pages/80
            setHeaders:
              - name: X-Shop
                value: toys
          contentType: text/plain; charset=utf-8
          replacesBackends: true
          keepsStatus: true
    - key: ip-acl/shop/no-bots
      type: ip-acl
      allow: []
      deny:
        - 192.0.2.0/24
        - 2001:db8::/32
      match: longest
      default: allow
      source: client_ip
      action: reject
      status: 403
    - key: ip-acl/shop/staff
      type: ip-acl
      allow:
        - 10.0.0.0/8
        - fd00::1
      deny:
        - 10.9.0.0/16
      match: ordered
      default: deny
      source: peer
      action: reject
      status: 404
    - key: ip_acls/office
      type: ip-acl
      allow:
        - 10.0.0.0/8
      deny: []
      match: longest
      default: deny
      source: client_ip
      action: reject
      status: 403
    - key: rate-limit/shop/fair/0
      type: rate-limit
      name: fair-0
      keys:
        - client_ip
      requests: 10
      windowMs: 1000
      connections: 0
      status: 429
      headers: true
    - key: rate-limit/shop/fair/1
      type: rate-limit
      name: fair-1
      keys:
        - header:X-Tenant
        - route
      requests: 1000
      windowMs: 3600000
      connections: 20
      exceptAddresses:
        - 10.0.0.0/8
      status: 503
      headers: true
    - key: response-rate/shop/friendly
      type: response-rate
      bytesPerSecond: 102400
      afterBytes: 1048576
    - key: rewriter/shop/friendly
      type: rewriter
      instructions:
        - - path
          - replace
          - /v1/
          - /v2/
statuses:
  - object: GRPCRoute shop/api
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
  - object: Gateway shop/idle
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
          - tcp/[::]:81
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute shop/web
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
  - object: TricksterTrafficPolicy shop/fair
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: web
          sectionName: admin
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/friendly
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: web
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/no-bots
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/no-list
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: web
          sectionName: broken
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: ConfigMap shop/missing in spec.ipACL.allowFrom does not exist"
          - "Effective False Closed: The policy restricts access but cannot be applied, so requests for rule broken of HTTPRoute shop/web get 500; see its Accepted condition"
          - "ResolvedRefs False RefNotFound: ConfigMap shop/missing in spec.ipACL.allowFrom does not exist"
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: gone
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: HTTPRoute shop/gone in spec.targetRefs does not exist; ConfigMap shop/missing in spec.ipACL.allowFrom does not exist"
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs False RefNotFound: ConfigMap shop/missing in spec.ipACL.allowFrom does not exist"
  - object: TricksterTrafficPolicy shop/nobodys
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: gone
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False TargetNotFound: HTTPRoute shop/gone in spec.targetRefs does not exist"
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: idle
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective False NotClaimed: No route served by this controller uses Gateway shop/idle; check spec.targetRefs"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/staff
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: web
          sectionName: admin
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: GRPCRoute
          namespace: shop
          name: api
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning TricksterTrafficPolicy shop/no-list Invalid: ConfigMap shop/missing in spec.ipACL.allowFrom does not exist"
  - "Warning TricksterTrafficPolicy shop/no-list Invalid: HTTPRoute shop/gone in spec.targetRefs does not exist; ConfigMap shop/missing in spec.ipACL.allowFrom does not exist"
  - "Warning TricksterTrafficPolicy shop/nobodys TargetNotFound: HTTPRoute shop/gone in spec.targetRefs does not exist"
