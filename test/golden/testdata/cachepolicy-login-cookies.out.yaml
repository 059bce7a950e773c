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
            - Gateway/infra/edge/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|anonymous.test
              - tcp/[::]:80|*|decided.test
              - tcp/[::]:80|*|listed.test
              - tcp/[::]:80|*|warned.test
  virtualHosts:
    - key: tcp/[::]:80|*|anonymous.test
      hostname: anonymous.test
      routes:
        - HTTPRoute/infra/anonymous@Gateway/infra/edge
    - key: tcp/[::]:80|*|decided.test
      hostname: decided.test
      routes:
        - HTTPRoute/infra/decided@Gateway/infra/edge
    - key: tcp/[::]:80|*|listed.test
      hostname: listed.test
      routes:
        - HTTPRoute/infra/listed@Gateway/infra/edge
    - key: tcp/[::]:80|*|warned.test
      hostname: warned.test
      routes:
        - HTTPRoute/infra/warned@Gateway/infra/edge
  routes:
    - key: HTTPRoute/infra/anonymous@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: anonymous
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
              upstream: Service/infra/web/80
          timeouts: {}
          policy: proxycache-1sqazrdkpr4073006k0vvq
    - key: HTTPRoute/infra/decided@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: decided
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
              upstream: Service/infra/web/80
          timeouts: {}
          policy: proxycache-1hf75hyggqg0jk77qy6fel
          accessControls:
            - authentication/infra/login
    - key: HTTPRoute/infra/listed@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: listed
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
              upstream: Service/infra/web/80
          timeouts: {}
          policy: proxycache-0867c7k63td0ohparszybn
          accessControls:
            - authentication/infra/login
    - key: HTTPRoute/infra/warned@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: warned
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
              upstream: Service/infra/web/80
          timeouts: {}
          policy: proxycache-1sqazrdkpr4073006k0vvq
          accessControls:
            - authentication/infra/login
  upstreams:
    - key: Service/infra/web/80
      protocol: http
      endpoints: []
    - key: authentication/infra/login/oidc/0
      protocol: http
      endpoints:
        - address: login.example.com
          port: 443
          referrer:
            kind: TricksterTrafficPolicy
            namespace: infra
      tls:
        serverName: login.example.com
        subjectAltNames: []
  policies:
    - key: proxycache-0867c7k63td0ohparszybn
      cacheName: default
      keyHeaders: []
      requestHeaders: []
      responseHeaders: []
      collapsedForwarding: basic
      resultHeader: expose
      heuristicPercent: 0
      handler: proxycache
      bypassCookies:
        - "*"
        - __Host-trickster-oidc-*
        - trickster-oidc-*
      cookiesRequirePublic: false
    - key: proxycache-1hf75hyggqg0jk77qy6fel
      cacheName: default
      keyHeaders: []
      requestHeaders: []
      responseHeaders: []
      collapsedForwarding: basic
      resultHeader: expose
      heuristicPercent: 0
      handler: proxycache
      keyAuthenticated: private
      bypassCookies:
        - "*"
      cookiesRequirePublic: false
    - key: proxycache-1sqazrdkpr4073006k0vvq
      cacheName: default
      keyHeaders: []
      requestHeaders: []
      responseHeaders: []
      collapsedForwarding: basic
      resultHeader: expose
      heuristicPercent: 0
      handler: proxycache
      bypassCookies:
        - "*"
      cookiesRequirePublic: false
  accessControls:
    - key: authentication/infra/login
      type: authentication
      satisfy: all
      ways:
        - type: oidc
          logoutPath: /oauth2/logout
          sessionLifetimeMs: 86400000
          leewayMs: 60000
          userClaim: sub
          forwardAccessToken: false
          issuer: https://login.example.com
          clientId: edge
          origins:
            - origin: https://login.example.com
              service:
                upstream: authentication/infra/login/oidc/0
                scheme: https
                authority: login.example.com
                path: /
                outside:
                  endpoints:
                    - address: login.example.com
                      port: 443
                      referrer:
                        kind: TricksterTrafficPolicy
                        namespace: infra
                  tls:
                    serverName: login.example.com
                    subjectAltNames: []
          scopes:
            - openid
            - profile
            - email
          redirectUrl: /oauth2/callback
          requiredClaims: []
          claimHeaders: []
statuses:
  - object: Gateway infra/edge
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
        attachedRoutes: 4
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
  - object: HTTPRoute infra/anonymous
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/decided
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/listed
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/warned
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TricksterCachePolicy infra/anonymous
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: infra
          name: anonymous
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterCachePolicy infra/decided
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: infra
          name: decided
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterCachePolicy infra/listed
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: infra
          name: listed
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterCachePolicy infra/warned
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: infra
          name: warned
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy infra/login
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: infra
          name: warned
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: infra
          name: listed
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: infra
          name: decided
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute infra/warned CacheNotBypassed: spec.rules[0]: bypass.cookies: ['*'] does not match the gateway's OpenID Connect cookies, so users share responses that say public or s-maxage. Add trickster-oidc-* and __Host-trickster-oidc-* to that list, or set key.authenticated (Private keeps this behavior)"
