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
              - tcp/[::]:80|*|grpc.test
              - tcp/[::]:80|*|rules.test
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
              - tcp/[::]:81|*|grpc.test
  virtualHosts:
    - key: tcp/[::]:80|*|grpc.test
      hostname: grpc.test
      routes:
        - GRPCRoute/shop/listeners@Gateway/shop/edge
    - key: tcp/[::]:80|*|rules.test
      hostname: rules.test
      routes:
        - HTTPRoute/shop/rules@Gateway/shop/edge
    - key: tcp/[::]:81|*|grpc.test
      hostname: grpc.test
      routes:
        - GRPCRoute/shop/listeners@Gateway/shop/edge/staff
  routes:
    - key: GRPCRoute/shop/listeners@Gateway/shop/edge
      kind: GRPCRoute
      namespace: shop
      name: listeners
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
            reason: "spec.rules[0].filters[0].extensionRef: TricksterTrafficPolicy shop/staff does not apply here; correct its targetRefs or targetSelectors"
    - key: GRPCRoute/shop/listeners@Gateway/shop/edge/staff
      kind: GRPCRoute
      namespace: shop
      name: listeners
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
            - ip-acl/shop/staff
    - key: HTTPRoute/shop/rules@Gateway/shop/edge
      kind: HTTPRoute
      namespace: shop
      name: rules
      createdAt: 0
      rules:
        - index: 0
          name: met
          matches:
            - path:
                type: prefix
                value: /met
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
                value: /other-target
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "spec.rules[1].filters[0].extensionRef: TricksterTrafficPolicy shop/admin does not apply here; correct its targetRefs or targetSelectors"
        - index: 2
          matches:
            - path:
                type: prefix
                value: /absent
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "spec.rules[2].filters[0].extensionRef: TricksterTrafficPolicy shop/absent does not exist"
        - index: 3
          name: invalid
          matches:
            - path:
                type: prefix
                value: /invalid
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "spec.rules[3].filters[0].extensionRef: TricksterTrafficPolicy shop/invalid is not accepted; see its status"
        - index: 4
          matches:
            - path:
                type: prefix
                value: /no-group
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 4: filters: ExtensionRef TricksterTrafficPolicy needs the group trickstercache.org"
        - index: 5
          matches:
            - path:
                type: prefix
                value: /on-backend
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 5: backendRefs[0].filters: a TricksterTrafficPolicy belongs in the filters of the rule"
        - index: 6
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
    - key: ip-acl/shop/staff
      type: ip-acl
      allow:
        - 10.1.0.0/16
      deny: []
      match: longest
      default: deny
      source: client_ip
      action: reject
      status: 403
statuses:
  - object: GRPCRoute shop/listeners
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
          - "ResolvedRefs False RequiredPolicyMissing: spec.rules[0].filters[0].extensionRef: TricksterTrafficPolicy shop/staff does not apply here; correct its targetRefs or targetSelectors"
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
          sectionName: staff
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
    attachedListenerSets: 0
  - object: GatewayClass edge
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute shop/rules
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
          - "ResolvedRefs False RequiredPolicyMissing: spec.rules[1].filters[0].extensionRef: TricksterTrafficPolicy shop/admin does not apply here; correct its targetRefs or targetSelectors; spec.rules[2].filters[0].extensionRef: TricksterTrafficPolicy shop/absent does not exist; spec.rules[3].filters[0].extensionRef: TricksterTrafficPolicy shop/invalid is not accepted; see its status"
          - "PartiallyInvalid True UnsupportedValue: Dropped Rule 4: filters: ExtensionRef TricksterTrafficPolicy needs the group trickstercache.org; Rule 5: backendRefs[0].filters: a TricksterTrafficPolicy belongs in the filters of the rule"
  - object: TricksterTrafficPolicy shop/admin
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: rules
          sectionName: met
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/invalid
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: rules
          sectionName: invalid
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: ConfigMap shop/absent in spec.ipACL.allowFrom does not exist"
          - "Effective False Closed: The policy restricts access but cannot be applied, so requests for rule invalid of HTTPRoute shop/rules get 500; see its Accepted condition"
          - "ResolvedRefs False RefNotFound: ConfigMap shop/absent in spec.ipACL.allowFrom does not exist"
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
events:
  - "Warning GRPCRoute shop/listeners Rejected: spec.rules[0].filters[0].extensionRef: TricksterTrafficPolicy shop/staff does not apply here; correct its targetRefs or targetSelectors"
  - "Normal GatewayClass /edge Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute shop/rules Rejected: spec.rules[1].filters[0].extensionRef: TricksterTrafficPolicy shop/admin does not apply here; correct its targetRefs or targetSelectors; spec.rules[2].filters[0].extensionRef: TricksterTrafficPolicy shop/absent does not exist; spec.rules[3].filters[0].extensionRef: TricksterTrafficPolicy shop/invalid is not accepted; see its status"
  - "Warning HTTPRoute shop/rules UnsupportedFilter: Dropped Rule 4: filters: ExtensionRef TricksterTrafficPolicy needs the group trickstercache.org; Rule 5: backendRefs[0].filters: a TricksterTrafficPolicy belongs in the filters of the rule"
  - "Warning TricksterTrafficPolicy shop/invalid Invalid: ConfigMap shop/absent in spec.ipACL.allowFrom does not exist"
