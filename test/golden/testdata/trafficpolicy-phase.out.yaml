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
  virtualHosts:
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/shop/web@Gateway/shop/edge
  routes:
    - key: HTTPRoute/shop/web@Gateway/shop/edge
      kind: HTTPRoute
      namespace: shop
      name: web
      createdAt: 0
      rules:
        - index: 0
          name: early
          matches:
            - path:
                type: prefix
                value: /early
              headers: []
              queryParams: []
          filters:
            - type: external-auth
              protocol: http
              upstream: Service/shop/web/80
              path: ""
              allowedRequestHeaders: []
              allowedResponseHeaders: []
              forwardBodyBytes: 0
          backends:
            - weight: 1
              filters: []
              upstream: Service/shop/web/80
          timeouts: {}
          accessControls:
            - filter/shop/strip
        - index: 1
          name: unset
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
            reason: "TricksterFilter shop/strip may run before or after ExternalAuth. In the spec of TricksterTrafficPolicy shop/unset, set \"phase: Early\" to have ExternalAuth check the edited request, or \"phase: Late\" to have it check the client's request"
  upstreams:
    - key: Service/shop/web/80
      protocol: http
      endpoints: []
  accessControls:
    - key: filter/shop/strip
      type: filter
      code: export function onRequest() {}
      hooks:
        - onRequest
      parameters: {}
      secrets: {}
      revision: 1fbubni3hkg0gqugaxucze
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
          - "ImplicitStepOrder True PhaseNotSet: spec.rules[1]: TricksterFilter shop/strip may run before or after ExternalAuth. In the spec of TricksterTrafficPolicy shop/unset, set \"phase: Early\" to have ExternalAuth check the edited request, or \"phase: Late\" to have it check the client's request"
  - object: TricksterFilter shop/strip
    generation: 1
    shape: filter
    conditions:
      - "Accepted True Accepted: The filter exports onRequest"
      - "Healthy True Healthy: No call has failed recently"
    revision: 1fbubni3hkg0gqugaxucze
  - object: TricksterTrafficPolicy shop/early
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: web
          sectionName: early
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/unset
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: web
          sectionName: unset
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
          - "ImplicitStepOrder True PhaseNotSet: spec: rules of HTTPRoute shop/web respond with 500: TricksterFilter shop/strip may run before or after ExternalAuth. In the spec of TricksterTrafficPolicy shop/unset, set \"phase: Early\" to have ExternalAuth check the edited request, or \"phase: Late\" to have it check the client's request"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute shop/web PhaseNotSet: spec.rules[1]: TricksterFilter shop/strip may run before or after ExternalAuth. In the spec of TricksterTrafficPolicy shop/unset, set \"phase: Early\" to have ExternalAuth check the edited request, or \"phase: Late\" to have it check the client's request"
