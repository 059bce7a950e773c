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
              - tcp/[::]:80|*|*
    - key: tcp/[::]:81
      address: "::"
      port: 81
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/plain/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:81|*|*
  virtualHosts:
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/shop/web@Gateway/shop/edge
    - key: tcp/[::]:81|*|*
      hostname: ""
      routes:
        - HTTPRoute/shop/plain@Gateway/shop/plain
  routes:
    - key: HTTPRoute/shop/plain@Gateway/shop/plain
      kind: HTTPRoute
      namespace: shop
      name: plain
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /extension
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: filters are disabled; the operator enables them with the class parameter filters
        - index: 1
          name: policy
          matches:
            - path:
                type: prefix
                value: /policy
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: filters are disabled; the operator enables them with the class parameter filters
        - index: 2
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
            reason: "TricksterTrafficPolicy shop/broken cannot be applied: spec.filters[0]: TricksterFilter shop/syntax is not accepted: spec.source: line 2, column 19: Expression expected"
        - index: 3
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
    - key: HTTPRoute/shop/web@Gateway/shop/edge
      kind: HTTPRoute
      namespace: shop
      name: web
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /inline
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/shop/web/80
          timeouts: {}
          accessControls:
            - filter/shop/from-map
            - filter/shop/inline
        - index: 1
          matches:
            - path:
                type: prefix
                value: /syntax
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "spec.rules[1].filters[0].extensionRef: TricksterFilter shop/syntax is not accepted: spec.source: line 2, column 19: Expression expected"
        - index: 2
          matches:
            - path:
                type: prefix
                value: /foreign
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "spec.rules[2].filters[0].extensionRef: TricksterFilter shop/foreign does not exist"
        - index: 3
          matches:
            - path:
                type: prefix
                value: /of-backend
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 3: backendRefs[0].filters: a TricksterFilter belongs in the filters of the rule"
  upstreams:
    - key: Service/shop/web/80
      protocol: http
      endpoints: []
  accessControls:
    - key: filter/shop/from-map
      type: filter
      code: export function onResponse(response                )       {}
      hooks:
        - onResponse
      parameters: {}
      secrets: {}
      revision: 04jrjf8a0to1y6wf8d4hmi
    - key: filter/shop/inline
      type: filter
      code: export function onRequest(request               )       {}
      hooks:
        - onRequest
      parameters:
        a: "1"
        b: "2"
      secrets:
        key: redacted
      revision: 2c48dsfi1qb00blwvklf08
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
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
    attachedListenerSets: 0
  - object: Gateway shop/plain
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
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:81
    attachedListenerSets: 0
  - object: GatewayClass plain
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: GatewayClass scripted
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute shop/plain
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: plain
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
          - "PartiallyInvalid True UnsupportedValue: Dropped Rule 0: filters are disabled; the operator enables them with the class parameter filters"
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
          - "ResolvedRefs False FilterNotFound: spec.rules[1].filters[0].extensionRef: TricksterFilter shop/syntax is not accepted: spec.source: line 2, column 19: Expression expected; spec.rules[2].filters[0].extensionRef: TricksterFilter shop/foreign does not exist"
          - "PartiallyInvalid True UnsupportedValue: Dropped Rule 3: backendRefs[0].filters: a TricksterFilter belongs in the filters of the rule"
  - object: TricksterFilter other/foreign
    generation: 1
    shape: filter
    conditions:
      - "Accepted True Accepted: The filter exports onRequest"
      - "Healthy True Healthy: No call has failed recently"
    revision: 1fbubni3hkg0gqugaxucze
  - object: TricksterFilter shop/from-map
    generation: 1
    shape: filter
    conditions:
      - "Accepted True Accepted: The filter exports onResponse"
      - "Healthy True Healthy: No call has failed recently"
    revision: 04jrjf8a0to1y6wf8d4hmi
  - object: TricksterFilter shop/inline
    generation: 1
    shape: filter
    conditions:
      - "Accepted True Accepted: The filter exports onRequest"
      - "Healthy True Healthy: No call has failed recently"
    revision: 2c48dsfi1qb00blwvklf08
  - object: TricksterFilter shop/no-secret
    generation: 1
    shape: filter
    conditions:
      - "Accepted False RefNotFound: spec.secrets.key: Secret shop/signing has no key other"
  - object: TricksterFilter shop/no-source
    generation: 1
    shape: filter
    conditions:
      - "Accepted False Invalid: spec must have one of source, sourceFrom"
  - object: TricksterFilter shop/syntax
    generation: 1
    shape: filter
    conditions:
      - "Accepted False Invalid: spec.source: line 2, column 19: Expression expected"
  - object: TricksterFilter shop/syntax-and-no-secret
    generation: 1
    shape: filter
    conditions:
      - "Accepted False Invalid: spec.source: line 1, column 9: Expression expected"
  - object: TricksterTrafficPolicy shop/broken
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: plain
          sectionName: broken
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: spec.filters[0]: TricksterFilter shop/syntax is not accepted: spec.source: line 2, column 19: Expression expected"
          - "Effective False Closed: The policy restricts access but cannot be applied, so requests for rule broken of HTTPRoute shop/plain get 500; see its Accepted condition"
          - "ResolvedRefs False RefNotFound: spec.filters[0]: TricksterFilter shop/syntax is not accepted: spec.source: line 2, column 19: Expression expected"
  - object: TricksterTrafficPolicy shop/edge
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
  - object: TricksterTrafficPolicy shop/plain
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: plain
          sectionName: policy
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective False FiltersDisabled: Requests get 500 at Gateways whose class lacks the parameter filters: true"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
events:
  - "Normal GatewayClass /plain Accepted: The GatewayClass is accepted by this controller"
  - "Normal GatewayClass /scripted Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute shop/web Rejected: spec.rules[1].filters[0].extensionRef: TricksterFilter shop/syntax is not accepted: spec.source: line 2, column 19: Expression expected; spec.rules[2].filters[0].extensionRef: TricksterFilter shop/foreign does not exist"
  - "Warning HTTPRoute shop/web UnsupportedFilter: Dropped Rule 3: backendRefs[0].filters: a TricksterFilter belongs in the filters of the rule"
  - "Warning TricksterTrafficPolicy shop/broken Invalid: spec.filters[0]: TricksterFilter shop/syntax is not accepted: spec.source: line 2, column 19: Expression expected"
