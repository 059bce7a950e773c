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
              - tcp/[::]:80|*|*
  virtualHosts:
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/infra/shop@Gateway/infra/edge
  routes:
    - key: HTTPRoute/infra/shop@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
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
              upstream: Service/infra/web/80
          timeouts: {}
          accessControls:
            - authentication/infra/everyone
            - authentication/infra/partners
          trustLevels:
            authentication/infra/everyone: gateway
  upstreams:
    - key: Service/infra/web/80
      protocol: http
      endpoints: []
    - key: authentication/infra/everyone/oidc/0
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
    - key: authentication/infra/everyone/oidc/1
      protocol: http
      endpoints:
        - address: users.example.com
          port: 443
          referrer:
            kind: TricksterTrafficPolicy
            namespace: infra
      tls:
        serverName: users.example.com
        subjectAltNames: []
    - key: authentication/infra/partners/keys
      protocol: http
      endpoints:
        - address: login.microsoftonline.com
          port: 443
          referrer:
            kind: TricksterTrafficPolicy
            namespace: infra
      tls:
        serverName: login.microsoftonline.com
        subjectAltNames: []
    - key: authentication/infra/partners/oidc/0
      protocol: http
      endpoints:
        - address: partner.example.com
          port: 443
          referrer:
            kind: TricksterTrafficPolicy
            namespace: infra
      tls:
        serverName: partner.example.com
        subjectAltNames: []
  accessControls:
    - key: authentication/infra/everyone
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
          authorizationParameters:
            audience: api
          backChannelLogoutPath: /oauth2/notify
          clientId: edge
          origins:
            - origin: https://login.example.com
              service:
                upstream: authentication/infra/everyone/oidc/0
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
            - origin: https://users.example.com
              service:
                upstream: authentication/infra/everyone/oidc/1
                scheme: https
                authority: users.example.com
                path: /
                outside:
                  endpoints:
                    - address: users.example.com
                      port: 443
                      referrer:
                        kind: TricksterTrafficPolicy
                        namespace: infra
                  tls:
                    serverName: users.example.com
                    subjectAltNames: []
          scopes:
            - openid
            - profile
            - email
          redirectUrl: /oauth2/callback
          requiredClaims:
            - claim: email
              values: []
          claimHeaders: []
    - key: authentication/infra/partners
      type: authentication
      satisfy: any
      ways:
        - type: jwt
          realm: Restricted
          audiences:
            - shop
          algorithms:
            - RS256
            - RS384
            - RS512
            - PS256
            - PS384
            - PS512
            - ES256
            - ES384
            - ES512
            - EdDSA
            - Ed25519
          leewayMs: 30000
          userClaim: sub
          forwardToken: true
          allowIdTokens: true
          keys:
            upstream: authentication/infra/partners/keys
            scheme: https
            authority: login.microsoftonline.com
            path: /common/discovery/v2.0/keys
            outside:
              endpoints:
                - address: login.microsoftonline.com
                  port: 443
                  referrer:
                    kind: TricksterTrafficPolicy
                    namespace: infra
              tls:
                serverName: login.microsoftonline.com
                subjectAltNames: []
          places:
            - type: header
              name: authorization
              prefix: "Bearer "
          requiredClaims:
            - claim: tid
              values:
                - ours
          scopes: []
          claimHeaders: []
        - type: oidc
          logoutPath: /oauth2/logout
          sessionLifetimeMs: 86400000
          leewayMs: 60000
          userClaim: sub
          forwardAccessToken: false
          issuer: https://partner.example.com
          clientId: shop
          origins:
            - origin: https://partner.example.com
              service:
                upstream: authentication/infra/partners/oidc/0
                scheme: https
                authority: partner.example.com
                path: /
                outside:
                  endpoints:
                    - address: partner.example.com
                      port: 443
                      referrer:
                        kind: TricksterTrafficPolicy
                        namespace: infra
                  tls:
                    serverName: partner.example.com
                    subjectAltNames: []
          scopes:
            - openid
            - profile
            - email
          redirectUrl: /oauth2/callback
          logoutUrl: https://partner.example.com/bye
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
  - object: HTTPRoute infra/shop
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
  - object: TricksterTrafficPolicy infra/everyone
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
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
          - "LoginConflict True ConflictingPolicy: TricksterTrafficPolicy infra/partners applies to the same rule and has the same logout path but another issuer, so a logout ends only one provider's session; change one logoutPath"
  - object: TricksterTrafficPolicy infra/partners
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: infra
          name: shop
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
          - "LoginConflict True ConflictingPolicy: TricksterTrafficPolicy infra/everyone applies to the same rule and has the same logout path but another issuer, so a logout ends only one provider's session; change one logoutPath"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
