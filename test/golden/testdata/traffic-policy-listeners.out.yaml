configuration:
  listeners:
    - key: tcp/[::]:443
      address: "::"
      port: 443
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/edge/https
          tls:
            certificates:
              - Secret/shop/wild
          application:
            type: http
            virtualHosts:
              - tcp/[::]:443|*|*
        - hostname: vault.test
          listeners:
            - Gateway/shop/edge/vault
          application:
            type: stream
            backends: []
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/edge/public
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|*
    - key: tcp/[::]:81
      address: "::"
      port: 81
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/edge/staff
          application:
            type: http
            virtualHosts:
              - tcp/[::]:81|*|*
    - key: tcp/[::]:82
      address: "::"
      port: 82
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - ListenerSet/shop/more/partners
          application:
            type: http
            virtualHosts:
              - tcp/[::]:82|*|*
    - key: tcp/[::]:83
      address: "::"
      port: 83
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/typo/staff
          application:
            type: http
            virtualHosts:
              - tcp/[::]:83|*|*
  virtualHosts:
    - key: tcp/[::]:443|*|*
      hostname: ""
      routes:
        - HTTPRoute/shop/shop@Gateway/shop/edge
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/shop/admin@Gateway/shop/edge
        - HTTPRoute/shop/shop@Gateway/shop/edge
    - key: tcp/[::]:81|*|*
      hostname: ""
      routes:
        - HTTPRoute/shop/shop@Gateway/shop/edge/staff
    - key: tcp/[::]:82|*|*
      hostname: ""
      routes:
        - HTTPRoute/shop/shop@Gateway/shop/edge/shop/more/partners
    - key: tcp/[::]:83|*|*
      hostname: ""
      routes:
        - HTTPRoute/shop/shop@Gateway/shop/typo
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
                value: /admin
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              refusal:
                status: 500
                reason: "TricksterTrafficPolicy shop/service cannot be applied: spec.targetRefs[0] must not be a Service, because ipACL applies to client requests: target the route instead"
          timeouts: {}
    - key: HTTPRoute/shop/shop@Gateway/shop/edge
      kind: HTTPRoute
      namespace: shop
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
              upstream: Service/shop/shop/80
          timeouts: {}
    - key: HTTPRoute/shop/shop@Gateway/shop/edge/shop/more/partners
      kind: HTTPRoute
      namespace: shop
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
              upstream: Service/shop/shop/80
          timeouts: {}
          accessControls:
            - ip-acl/shop/partners
    - key: HTTPRoute/shop/shop@Gateway/shop/edge/staff
      kind: HTTPRoute
      namespace: shop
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
              upstream: Service/shop/shop/80
          timeouts: {}
          accessControls:
            - ip-acl/shop/staff
    - key: HTTPRoute/shop/shop@Gateway/shop/typo
      kind: HTTPRoute
      namespace: shop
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
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'TricksterTrafficPolicy shop/typo cannot be applied: Gateway shop/typo in spec.targetRefs has no listener named "stuff"'
  upstreams:
    - key: Service/shop/admin/80
      protocol: http
      endpoints: []
    - key: Service/shop/shop/80
      protocol: http
      endpoints: []
  certificates:
    - key: Secret/shop/wild
      chain: CERT names=a.test pair=1
      privateKey: redacted
  accessControls:
    - key: ip-acl/shop/partners
      type: ip-acl
      allow:
        - 192.0.2.0/24
      deny: []
      match: longest
      default: deny
      source: client_ip
      action: reject
      status: 403
    - key: ip-acl/shop/staff
      type: ip-acl
      allow:
        - 192.0.2.0/24
      deny: []
      match: longest
      default: deny
      source: client_ip
      action: reject
      status: 403
statuses:
  - object: Gateway shop/edge
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs False ListenersNotResolved: Listeners vault have unresolved references; see the listener conditions"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: public
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 2
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: staff
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:81
      - name: https
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "OverlappingTLSConfig True OverlappingHostnames: The hostname overlaps with vault.test of other listeners on this port; misdirected requests get 421"
        sockets:
          - tcp/[::]:443
      - name: vault
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidCertificateRef: tls.certificateRefs: Secret shop/gone does not exist"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
          - "OverlappingTLSConfig True OverlappingHostnames: The hostname overlaps with * of other listeners on this port; misdirected requests get 421"
        sockets: []
    attachedListenerSets: 1
  - object: Gateway shop/typo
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
      - name: staff
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:83
    attachedListenerSets: 0
  - object: GatewayClass lab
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
          sectionName: public
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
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
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: typo
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
      - parentRef:
          group: gateway.networking.k8s.io
          kind: ListenerSet
          namespace: shop
          name: more
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: ListenerSet shop/more
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted True Accepted: The ListenerSet is accepted"
      - "Programmed True Programmed: The ListenerSet is programmed"
    listeners:
      - name: partners
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:82
  - object: TricksterTrafficPolicy shop/balancing
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
          sectionName: public
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: spec.targetRefs[0] names listeners, but spec.backends applies only to a whole Gateway, a route or a Service, except for failover"
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/partners
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: ListenerSet
          namespace: shop
          name: more
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/service
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: ""
          kind: Service
          namespace: shop
          name: admin
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: spec.targetRefs[0] must not be a Service, because ipACL applies to client requests: target the route instead"
          - "Effective False Closed: The policy restricts access but cannot be applied, so requests for Service shop/admin get 500; see its Accepted condition"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/staff
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
          sectionName: staff
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
          sectionName: vault
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/typo
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: typo
          sectionName: stuff
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - 'Accepted False TargetNotFound: Gateway shop/typo in spec.targetRefs has no listener named "stuff"'
          - "Effective False Closed: The policy restricts access but cannot be applied, so requests for Gateway shop/typo get 500; see its Accepted condition"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
events:
  - "Warning Gateway shop/edge InvalidCertificate: Listener vault: tls.certificateRefs: Secret shop/gone does not exist"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning TricksterTrafficPolicy shop/balancing Invalid: spec.targetRefs[0] names listeners, but spec.backends applies only to a whole Gateway, a route or a Service, except for failover"
  - "Warning TricksterTrafficPolicy shop/service Invalid: spec.targetRefs[0] must not be a Service, because ipACL applies to client requests: target the route instead"
  - 'Warning TricksterTrafficPolicy shop/typo TargetNotFound: Gateway shop/typo in spec.targetRefs has no listener named "stuff"'
