configuration:
  listeners:
    - key: tcp/[::]:5432
      address: "::"
      port: 5432
      transport: tcp
      protocol: tcp
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/tcp
          application:
            type: stream
            route: TCPRoute/infra/bytes
            backends: []
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|a.test
              - tcp/[::]:80|*|b.test
              - tcp/[::]:80|*|c.test
        - hostname: staff.test
          listeners:
            - Gateway/infra/edge/unknown
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:8080
      address: "::"
      port: 8080
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/frontend/http
          application:
            type: http
            virtualHosts: []
  virtualHosts:
    - key: tcp/[::]:80|*|a.test
      hostname: a.test
      routes:
        - HTTPRoute/infra/some@Gateway/infra/edge
    - key: tcp/[::]:80|*|b.test
      hostname: b.test
      routes:
        - HTTPRoute/infra/all@Gateway/infra/edge
    - key: tcp/[::]:80|*|c.test
      hostname: c.test
      routes:
        - GRPCRoute/infra/rpc@Gateway/infra/edge
  routes:
    - key: GRPCRoute/infra/rpc@Gateway/infra/edge
      kind: GRPCRoute
      namespace: infra
      name: rpc
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /com.example
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 0: matches[0].method.version is not supported"
        - index: 1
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
              upstream: Service/infra/v1/80/h2c
          timeouts: {}
    - key: HTTPRoute/infra/all@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: all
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
            reason: "Dropped Rule 0: matches[0].cookies is not supported"
    - key: HTTPRoute/infra/some@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: some
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /good
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/v1/80
          timeouts: {}
          sessionPersistence:
            type: cookie
            name: trickster_session_3537caff
            lifetime: session
          sessionIdentity:
            id: erkum7
            formerName: trickster_session_5648fc23
          policy: proxy-2c03x3jh3vf1d8n29luesj
        - index: 1
          matches:
            - path:
                type: prefix
                value: /admin
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 1: matches[0].cookies is not supported"
        - index: 2
          matches:
            - path:
                type: prefix
                value: /deep
              headers:
                - name: x-a
                  type: exact
                  value: a
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 2: matches[0].headers[0].unless is not supported"
        - index: 3
          matches:
            - path:
                type: prefix
                value: /filter
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 3: filters[0].externalAuth.required is not supported"
        - index: 4
          matches:
            - path:
                type: prefix
                value: /backend-filter
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "Dropped Rule 4: backendRefs[0].filters[0].requestHeaderModifier.rename is not supported"
        - index: 5
          matches:
            - path:
                type: prefix
                value: /lent
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              refusal:
                status: 500
                reason: "spec.rules[5].backendRefs[0]: no ReferenceGrant in namespace other permits Service other/lent"
              unresolved: Service/other/lent/80
          timeouts: {}
          policy: proxy-2c03x3jh3vf1d8n29luesj
        - index: 6
          matches:
            - path:
                type: prefix
                value: /secure
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/secure/443
          timeouts: {}
          policy: proxy-2c03x3jh3vf1d8n29luesj
  upstreams:
    - key: Service/infra/secure/443
      protocol: http
      endpoints: []
      refusal:
        status: 500
        reason: "Service infra/secure port 443: BackendTLSPolicy infra/pinned: spec.validation.pins is not supported"
    - key: Service/infra/v1/80
      protocol: http
      endpoints: []
    - key: Service/infra/v1/80/h2c
      protocol: h2c
      endpoints: []
  policies:
    - key: proxy-2c03x3jh3vf1d8n29luesj
      cacheName: default
      keyHeaders: []
      requestHeaders: []
      responseHeaders: []
      collapsedForwarding: basic
      resultHeader: expose
      heuristicPercent: 0
      handler: proxy
statuses:
  - object: BackendTLSPolicy infra/pinned
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: spec.validation.pins is not supported"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: GRPCRoute infra/rpc
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: http
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
          - "PartiallyInvalid True UnsupportedValue: Dropped Rule 0: matches[0].method.version is not supported"
  - object: Gateway infra/edge
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True ListenersNotValid: Listeners unknown, routes, tls are invalid, and the others are served; see the listener conditions"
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
      - name: unknown
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False UnsupportedValue: audience is not supported"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: tcp
        supportedKinds: TCPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:5432
      - name: routes
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False UnsupportedValue: allowedRoutes.signedBy is not supported"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: tls
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False UnsupportedValue: tls.smartCard is not supported"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
    attachedListenerSets: 0
  - object: Gateway infra/frontend
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True ListenersNotValid: Listeners https are invalid, and the others are served; see the listener conditions"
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
          - tcp/[::]:8080
      - name: https
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False UnsupportedValue: spec.tls of the Gateway: frontend.default.smartCard is not supported"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute infra/all
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: http
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False UnsupportedValue: Rule 0: matches[0].cookies is not supported"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/some
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: http
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs False RefNotPermitted: spec.rules[5].backendRefs[0]: no ReferenceGrant in namespace other permits Service other/lent; spec.rules[6].backendRefs[0]: Service infra/secure port 443: BackendTLSPolicy infra/pinned: spec.validation.pins is not supported"
          - "PartiallyInvalid True UnsupportedValue: Dropped Rule 1: matches[0].cookies is not supported; Rule 2: matches[0].headers[0].unless is not supported; Rule 3: filters[0].externalAuth.required is not supported; Rule 4: backendRefs[0].filters[0].requestHeaderModifier.rename is not supported"
  - object: ListenerSet infra/kept-out
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted False NotAllowed: spec.allowedListeners of Gateway infra/edge does not allow ListenerSets from this namespace"
      - "Programmed False NotAllowed: The ListenerSet is not served because the Gateway does not allow it"
    listeners:
      - name: http
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
  - object: TCPRoute infra/bytes
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: tcp
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False UnsupportedValue: Rule 0: matches is not supported"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TricksterCachePolicy infra/later
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: infra
          name: some
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: spec.colour is not supported; caching is off for the targets"
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: XBackendTrafficPolicy infra/later
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
events:
  - "Warning BackendTLSPolicy infra/pinned Invalid: spec.validation.pins is not supported"
  - "Warning GRPCRoute infra/rpc UnsupportedFilter: Dropped Rule 0: matches[0].method.version is not supported"
  - "Warning Gateway infra/edge Rejected: Listener routes: allowedRoutes.signedBy is not supported"
  - "Warning Gateway infra/edge Rejected: Listener tls: tls.smartCard is not supported"
  - "Warning Gateway infra/edge Rejected: Listener unknown: audience is not supported"
  - "Warning Gateway infra/edge UnsupportedField: This version does not support spec.colour; the setting is ignored"
  - "Warning Gateway infra/frontend Rejected: Listener https: spec.tls of the Gateway: frontend.default.smartCard is not supported"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning GatewayClass /lab UnsupportedField: This version does not support spec.colour; the setting is ignored"
  - "Warning HTTPRoute infra/all UnsupportedFilter: Dropped Rule 0: matches[0].cookies is not supported"
  - "Warning HTTPRoute infra/some Rejected: spec.rules[5].backendRefs[0]: no ReferenceGrant in namespace other permits Service other/lent; spec.rules[6].backendRefs[0]: Service infra/secure port 443: BackendTLSPolicy infra/pinned: spec.validation.pins is not supported"
  - "Warning HTTPRoute infra/some UnsupportedField: This version does not support spec.rules[0].sessionPersistence.idleTimeout; the setting is ignored"
  - "Warning HTTPRoute infra/some UnsupportedFilter: Dropped Rule 1: matches[0].cookies is not supported; Rule 2: matches[0].headers[0].unless is not supported; Rule 3: filters[0].externalAuth.required is not supported; Rule 4: backendRefs[0].filters[0].requestHeaderModifier.rename is not supported"
  - "Warning ListenerSet infra/kept-out Rejected: spec.allowedListeners of Gateway infra/edge does not allow ListenerSets from this namespace"
  - "Warning TCPRoute infra/bytes UnsupportedFilter: Dropped Rule 0: matches is not supported"
  - "Warning TricksterCachePolicy infra/later Invalid: spec.colour is not supported; caching is off for the targets"
  - "Warning XBackendTrafficPolicy infra/later UnsupportedField: This version does not support spec.colour; the setting is ignored"
