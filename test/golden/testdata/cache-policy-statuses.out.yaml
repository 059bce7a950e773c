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
            - Gateway/ns/edge/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|*
  virtualHosts:
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/ns/shop@Gateway/ns/edge
  routes:
    - key: HTTPRoute/ns/shop@Gateway/ns/edge
      kind: HTTPRoute
      namespace: ns
      name: shop
      createdAt: 0
      rules:
        - index: 0
          name: only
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
              upstream: Service/ns/a/80~726beu
              policy: proxy-07xo2i3g1wp0tc4pdkg97e
          timeouts: {}
          policy: proxy-07xo2i3g1wp0tc4pdkg97e
  upstreams:
    - key: Service/ns/a/80~726beu
      protocol: http
      balancing:
        method: p2c
      endpoints: []
  policies:
    - key: proxy-07xo2i3g1wp0tc4pdkg97e
      cacheName: default
      keyHeaders: []
      requestHeaders: []
      responseHeaders: []
      collapsedForwarding: basic
      resultHeader: expose
      heuristicPercent: 0
      handler: proxy
      maxTtlMs: 120000
statuses:
  - object: Gateway ns/edge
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
  - object: HTTPRoute ns/shop
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TricksterCachePolicy ns/inert
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: foreign
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective False NotClaimed: No HTTPRoute served by this controller uses Gateway ns/foreign; check spec.targetRefs"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
      - ancestorRef:
          group: ""
          kind: Service
          namespace: ns
          name: idle
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective False NotClaimed: No HTTPRoute served by this controller uses Service ns/idle; check spec.targetRefs"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterCachePolicy ns/invalid-duration
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: ""
          kind: Service
          namespace: ns
          name: a
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - 'Accepted False Invalid: spec.maxTTL: "60" is not a duration with a unit'
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterCachePolicy ns/invalid-header
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: ""
          kind: Service
          namespace: ns
          name: a
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - 'Accepted False Invalid: spec.responseHeaders: "x-a" is listed more than once; caching is off for the targets'
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterCachePolicy ns/invalid-ingress
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: networking.k8s.io
          kind: Ingress
          namespace: ns
          name: a
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False TargetNotFound: Ingress ns/a in spec.targetRefs does not exist"
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterCachePolicy ns/invalid-kind
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: ""
          kind: Service
          namespace: ns
          name: a
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - 'Accepted False Invalid: spec.targetRefs[1].kind must be one of Gateway, HTTPRoute, Service, Ingress, not "GRPCRoute"; caching is off for the targets'
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
      - ancestorRef:
          group: ""
          kind: GRPCRoute
          namespace: ns
          name: a
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - 'Accepted False Invalid: spec.targetRefs[1].kind must be one of Gateway, HTTPRoute, Service, Ingress, not "GRPCRoute"; caching is off for the targets'
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterCachePolicy ns/invalid-section
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: edge
          sectionName: http
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: spec.targetRefs[0].sectionName must not be set for kind Gateway; caching is off for the targets"
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterCachePolicy ns/invalid-twice
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: ""
          kind: Service
          namespace: ns
          name: a
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: spec.targetRefs[1] repeats an earlier target; caching is off for the targets"
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterCachePolicy ns/nowhere
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: ns
          name: ghost
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False TargetNotFound: HTTPRoute ns/ghost in spec.targetRefs does not exist"
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: ns
          name: shop
          sectionName: ghost
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - 'Accepted False TargetNotFound: HTTPRoute ns/shop in spec.targetRefs has no rule named "ghost"'
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
      - ancestorRef:
          group: ""
          kind: Service
          namespace: ns
          name: a
          sectionName: ghost
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - 'Accepted False TargetNotFound: Service ns/a in spec.targetRefs has no port named "ghost"'
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: ghost
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False TargetNotFound: Gateway ns/ghost in spec.targetRefs does not exist"
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterCachePolicy ns/older
    generation: 4
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: ns
          name: shop
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective False Overridden: More specific policies override every setting for HTTPRoute ns/shop"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterCachePolicy ns/only-balancing
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: ""
          kind: Service
          namespace: ns
          name: a
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterCachePolicy ns/overridden
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective False Overridden: More specific policies override every setting for Gateway ns/edge"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterCachePolicy ns/unknown-cache
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: ""
          kind: Service
          namespace: ns
          name: a
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - 'Accepted False Invalid: spec.cacheName: "ghost" is not defined in caches of the configuration file'
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - 'ResolvedRefs False CacheNotFound: spec.cacheName: "ghost" is not defined in caches of the configuration file'
  - object: TricksterCachePolicy ns/unknown-negative-cache
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: ""
          kind: Service
          namespace: ns
          name: a
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - 'Accepted False Invalid: spec.negativeCacheName: "ghost" is not defined in negative_caches of the configuration file'
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - 'ResolvedRefs False CacheNotFound: spec.negativeCacheName: "ghost" is not defined in negative_caches of the configuration file'
  - object: TricksterCachePolicy ns/younger
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: ns
          name: shop
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Conflicted: The older TricksterCachePolicy ns/older already targets HTTPRoute ns/shop; merge the two policies"
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: ns
          name: shop
          sectionName: only
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective False NotCaching: Caching is off for rule only of HTTPRoute ns/shop, so these fields have no effect: maxTTL; set handler: proxycache"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - 'Warning TricksterCachePolicy ns/invalid-duration Invalid: spec.maxTTL: "60" is not a duration with a unit'
  - 'Warning TricksterCachePolicy ns/invalid-header Invalid: spec.responseHeaders: "x-a" is listed more than once; caching is off for the targets'
  - "Warning TricksterCachePolicy ns/invalid-ingress TargetNotFound: Ingress ns/a in spec.targetRefs does not exist"
  - 'Warning TricksterCachePolicy ns/invalid-kind Invalid: spec.targetRefs[1].kind must be one of Gateway, HTTPRoute, Service, Ingress, not "GRPCRoute"; caching is off for the targets'
  - "Warning TricksterCachePolicy ns/invalid-section Invalid: spec.targetRefs[0].sectionName must not be set for kind Gateway; caching is off for the targets"
  - "Warning TricksterCachePolicy ns/invalid-twice Invalid: spec.targetRefs[1] repeats an earlier target; caching is off for the targets"
  - "Warning TricksterCachePolicy ns/nowhere TargetNotFound: Gateway ns/ghost in spec.targetRefs does not exist"
  - "Warning TricksterCachePolicy ns/nowhere TargetNotFound: HTTPRoute ns/ghost in spec.targetRefs does not exist"
  - 'Warning TricksterCachePolicy ns/nowhere TargetNotFound: HTTPRoute ns/shop in spec.targetRefs has no rule named "ghost"'
  - 'Warning TricksterCachePolicy ns/nowhere TargetNotFound: Service ns/a in spec.targetRefs has no port named "ghost"'
  - 'Warning TricksterCachePolicy ns/unknown-cache Invalid: spec.cacheName: "ghost" is not defined in caches of the configuration file'
  - 'Warning TricksterCachePolicy ns/unknown-negative-cache Invalid: spec.negativeCacheName: "ghost" is not defined in negative_caches of the configuration file'
  - "Warning TricksterCachePolicy ns/younger Conflicted: The older TricksterCachePolicy ns/older already targets HTTPRoute ns/shop; merge the two policies"
