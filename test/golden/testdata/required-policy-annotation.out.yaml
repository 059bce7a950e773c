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
            - Gateway/shop/edge/public
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|absent.test
              - tcp/[::]:80|*|empty.test
              - tcp/[::]:80|*|misspelled.test
              - tcp/[::]:80|*|partly.test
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
            virtualHosts: []
  virtualHosts:
    - key: tcp/[::]:80|*|absent.test
      hostname: absent.test
      routes:
        - GRPCRoute/shop/absent@Gateway/shop/edge
    - key: tcp/[::]:80|*|empty.test
      hostname: empty.test
      routes:
        - HTTPRoute/shop/empty@Gateway/shop/edge
    - key: tcp/[::]:80|*|misspelled.test
      hostname: misspelled.test
      routes:
        - HTTPRoute/shop/misspelled@Gateway/shop/edge
    - key: tcp/[::]:80|*|partly.test
      hostname: partly.test
      routes:
        - HTTPRoute/shop/partly@Gateway/shop/edge
  routes:
    - key: GRPCRoute/shop/absent@Gateway/shop/edge
      kind: GRPCRoute
      namespace: shop
      name: absent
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
            reason: 'metadata.annotations["trickstercache.org/required-policies"]: TricksterTrafficPolicy shop/two does not exist'
    - key: HTTPRoute/shop/empty@Gateway/shop/edge
      kind: HTTPRoute
      namespace: shop
      name: empty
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
            reason: 'metadata.annotations["trickstercache.org/required-policies"]: names no policy: list one, or remove the annotation'
    - key: HTTPRoute/shop/misspelled@Gateway/shop/edge
      kind: HTTPRoute
      namespace: shop
      name: misspelled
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
            reason: 'metadata.annotations["trickstercache.io/required-policy"]: is not an annotation that the gateway knows: rename it to trickstercache.org/required-policies'
    - key: HTTPRoute/shop/partly@Gateway/shop/edge
      kind: HTTPRoute
      namespace: shop
      name: partly
      createdAt: 0
      rules:
        - index: 0
          name: met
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
            - ip-acl/shop/admin
        - index: 1
          matches:
            - path:
                type: prefix
                value: /added
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'metadata.annotations["trickstercache.org/required-policies"]: TricksterTrafficPolicy shop/admin does not apply here; correct its targetRefs or targetSelectors'
  upstreams:
    - key: Service/shop/web/80
      protocol: http
      endpoints: []
    - key: Service/shop/web/80/h2c
      protocol: h2c
      endpoints: []
  accessControls:
    - key: ip-acl/shop/admin
      type: ip-acl
      allow:
        - 10.0.0.0/8
      deny: []
      match: longest
      default: deny
      source: client_ip
      action: reject
      status: 403
statuses:
  - object: GRPCRoute shop/absent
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
          - 'ResolvedRefs False RequiredPolicyMissing: metadata.annotations["trickstercache.org/required-policies"]: TricksterTrafficPolicy shop/one does not exist; metadata.annotations["trickstercache.org/required-policies"]: TricksterTrafficPolicy shop/two does not exist'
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
      - name: public
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 4
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: staff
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
  - object: GatewayClass edge
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute shop/empty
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
          - 'ResolvedRefs False RequiredPolicyMissing: metadata.annotations["trickstercache.org/required-policies"]: names no policy: list one, or remove the annotation'
  - object: HTTPRoute shop/misspelled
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
          - 'ResolvedRefs False RequiredPolicyMissing: metadata.annotations["trickstercache.io/required-policy"]: is not an annotation that the gateway knows: rename it to trickstercache.org/required-policies'
  - object: HTTPRoute shop/partly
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
          - 'ResolvedRefs False RequiredPolicyMissing: metadata.annotations["trickstercache.org/required-policies"]: TricksterTrafficPolicy shop/admin does not apply here; correct its targetRefs or targetSelectors'
  - object: TricksterTrafficPolicy shop/admin
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: partly
          sectionName: met
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
events:
  - 'Warning GRPCRoute shop/absent Rejected: metadata.annotations["trickstercache.org/required-policies"]: TricksterTrafficPolicy shop/one does not exist; metadata.annotations["trickstercache.org/required-policies"]: TricksterTrafficPolicy shop/two does not exist'
  - "Normal GatewayClass /edge Accepted: The GatewayClass is accepted by this controller"
  - 'Warning HTTPRoute shop/empty Rejected: metadata.annotations["trickstercache.org/required-policies"]: names no policy: list one, or remove the annotation'
  - 'Warning HTTPRoute shop/misspelled Rejected: metadata.annotations["trickstercache.io/required-policy"]: is not an annotation that the gateway knows: rename it to trickstercache.org/required-policies'
  - 'Warning HTTPRoute shop/partly Rejected: metadata.annotations["trickstercache.org/required-policies"]: TricksterTrafficPolicy shop/admin does not apply here; correct its targetRefs or targetSelectors'
