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
              - tcp/[::]:80|*|shop.test
  virtualHosts:
    - key: tcp/[::]:80|*|shop.test
      hostname: shop.test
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
          name: users
          matches:
            - path:
                type: prefix
                value: /users
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/shop/web/80
          timeouts: {}
          accessControls:
            - ip-acl/shop/everybody
            - authentication/shop/everybody
            - authentication/shop/users
            - authentication/shop/strangers
          trustLevels:
            ip-acl/shop/everybody: gateway
            authentication/shop/everybody: gateway
        - index: 1
          name: tokens
          matches:
            - path:
                type: prefix
                value: /tokens
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/shop/web/80
          timeouts: {}
          accessControls:
            - ip-acl/shop/everybody
            - authentication/shop/everybody
            - authentication/shop/tokens
          trustLevels:
            ip-acl/shop/everybody: gateway
            authentication/shop/everybody: gateway
        - index: 2
          matches:
            - path:
                type: prefix
                value: /old
              headers: []
              queryParams: []
          filters:
            - type: redirect
              scheme: https
              status: 302
          backends: []
          timeouts: {}
          accessControls:
            - ip-acl/shop/everybody
          trustLevels:
            ip-acl/shop/everybody: gateway
            authentication/shop/everybody: gateway
        - index: 3
          name: login
          matches:
            - path:
                type: prefix
                value: /login
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/shop/web/80
          timeouts: {}
          accessControls:
            - ip-acl/shop/everybody
            - authentication/shop/everybody
            - authentication/shop/login
          trustLevels:
            ip-acl/shop/everybody: gateway
            authentication/shop/everybody: gateway
        - index: 4
          name: certificates
          matches:
            - path:
                type: prefix
                value: /certificates
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/shop/web/80
          timeouts: {}
          accessControls:
            - ip-acl/shop/everybody
            - authentication/shop/everybody
            - authentication/shop/certificates
          trustLevels:
            ip-acl/shop/everybody: gateway
            authentication/shop/everybody: gateway
        - index: 5
          name: missing
          matches:
            - path:
                type: prefix
                value: /missing
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: "TricksterTrafficPolicy shop/missing cannot be applied: Secret shop/nobody in spec.authentication.basic.usersFrom does not exist"
        - index: 6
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
            reason: 'TricksterTrafficPolicy shop/broken cannot be applied: spec.authentication.basic.usersFrom: Secret shop/plain: user "carol": invalid password hash: not a bcrypt, apr1, SHA, SHA-256 crypt or SHA-512 crypt hash'
  upstreams:
    - key: Service/auth/login/4180
      protocol: http
      endpoints: []
    - key: Service/shop/web/80
      protocol: http
      endpoints: []
    - key: authentication/shop/tokens/service
      protocol: http
      endpoints:
        - address: policy.test
          port: 443
          referrer:
            kind: TricksterTrafficPolicy
            namespace: shop
      tls:
        serverName: policy.test
        subjectAltNames: []
  accessControls:
    - key: authentication/shop/certificates
      type: authentication
      satisfy: all
      ways:
        - type: client-certificate
          isRequired: true
          refusesInvalid: false
          unverifiedStatus: 403
          names:
            - "*.users.test"
          headers:
            - part: subject
              header: X-Subject
            - part: certificate
              header: Client-Cert
    - key: authentication/shop/everybody
      type: authentication
      satisfy: all
      ways:
        - type: basic-auth
          realm: Restricted
          users: redacted
          prompt: true
          forwardCredentials: false
    - key: authentication/shop/login
      type: authentication
      satisfy: all
      ways:
        - type: auth-request
          service:
            upstream: Service/auth/login/4180
            scheme: http
            authority: login.auth:4180
            path: /oauth2/auth
          method: GET
          timeoutMs: 10000
          setHeaders:
            - name: X-Key
              value: redacted
          responseHeaders:
            - X-Auth-Request-User
          clientHeaders:
            - Set-Cookie
          signIn:
            url: /oauth2/start
            parameter: rd
          memory:
            key:
              - type: cookie
                name: _oauth2_proxy
            durations:
              - status: 200
                durationMs: 300000
              - status: 202
                durationMs: 300000
              - status: 401
                durationMs: 300000
          failOpen: false
    - key: authentication/shop/strangers
      type: authentication
      satisfy: any
      ways:
        - key: ip-acl/shop/strangers
          type: ip-acl
          allow: []
          deny:
            - 10.9.0.0/16
          match: longest
          default: deny
          source: client_ip
          action: reject
          status: 403
        - type: basic-auth
          realm: Restricted
          users: redacted
          prompt: true
          forwardCredentials: false
    - key: authentication/shop/tokens
      type: authentication
      satisfy: all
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
          issuer: https://issuer.test
          keys: '{"keys":[{"kty":"EC","x":"ZR9OZqBknGS1MZaG7q0VLRaHv-TJkIIW13N1bEpQ5mk","y":"FpS5BC2YPbDahDBVBvRiLjRTa0gqVIm7Ulnr-aaDKOM","crv":"P-256","kid":"a"}]}'
          places:
            - type: header
              name: authorization
              prefix: "Bearer "
            - type: cookie
              name: token
          requiredClaims:
            - claim: groups
              values:
                - staff
          scopes: []
          claimHeaders:
            - claim: email
              header: X-Email
        - type: auth-request
          service:
            upstream: authentication/shop/tokens/service
            scheme: https
            authority: policy.test
            path: /check?app=shop
            outside:
              endpoints:
                - address: policy.test
                  port: 443
                  referrer:
                    kind: TricksterTrafficPolicy
                    namespace: shop
              tls:
                serverName: policy.test
                subjectAltNames: []
          method: GET
          timeoutMs: 10000
          setHeaders: []
          responseHeaders: []
          clientHeaders:
            - Set-Cookie
          failOpen: false
    - key: authentication/shop/users
      type: authentication
      satisfy: any
      ways:
        - key: ip-acl/shop/users
          type: ip-acl
          allow:
            - 10.0.0.0/8
          deny: []
          match: longest
          default: deny
          source: client_ip
          action: reject
          status: 403
        - type: basic-auth
          realm: Shop
          users: redacted
          prompt: true
          forwardCredentials: false
          userHeader: X-User
    - key: ip-acl/shop/everybody
      type: ip-acl
      allow: []
      deny:
        - 192.0.2.0/24
      match: longest
      default: allow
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
  - object: TricksterTrafficPolicy shop/broken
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
          - 'Accepted False Invalid: spec.authentication.basic.usersFrom: Secret shop/plain: user "carol": invalid password hash: not a bcrypt, apr1, SHA, SHA-256 crypt or SHA-512 crypt hash'
          - "Effective False Closed: The policy restricts access but cannot be applied, so requests for rule broken of HTTPRoute shop/web get 500; see its Accepted condition"
          - 'ResolvedRefs False RefNotFound: spec.authentication.basic.usersFrom: Secret shop/plain: user "carol": invalid password hash: not a bcrypt, apr1, SHA, SHA-256 crypt or SHA-512 crypt hash'
  - object: TricksterTrafficPolicy shop/certificates
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: web
          sectionName: certificates
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/everybody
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
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved, but spec.authentication.basic.usersFrom: Secret shop/users: line 2: invalid password hash: not a bcrypt, apr1, SHA, SHA-256 crypt or SHA-512 crypt hash"
  - object: TricksterTrafficPolicy shop/login
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: web
          sectionName: login
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/missing
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: web
          sectionName: missing
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: Secret shop/nobody in spec.authentication.basic.usersFrom does not exist"
          - "Effective False Closed: The policy restricts access but cannot be applied, so requests for rule missing of HTTPRoute shop/web get 500; see its Accepted condition"
          - "ResolvedRefs False RefNotFound: Secret shop/nobody in spec.authentication.basic.usersFrom does not exist"
  - object: TricksterTrafficPolicy shop/strangers
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: web
          sectionName: users
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved, but spec.authentication.basic.usersFrom: Secret shop/users: line 2: invalid password hash: not a bcrypt, apr1, SHA, SHA-256 crypt or SHA-512 crypt hash"
  - object: TricksterTrafficPolicy shop/tokens
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: web
          sectionName: tokens
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/users
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: web
          sectionName: users
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved, but spec.authentication.basic.usersFrom: Secret shop/users: line 2: invalid password hash: not a bcrypt, apr1, SHA, SHA-256 crypt or SHA-512 crypt hash"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - 'Warning TricksterTrafficPolicy shop/broken Invalid: spec.authentication.basic.usersFrom: Secret shop/plain: user "carol": invalid password hash: not a bcrypt, apr1, SHA, SHA-256 crypt or SHA-512 crypt hash'
  - "Warning TricksterTrafficPolicy shop/everybody NoEffect: spec.authentication.basic.usersFrom: Secret shop/users: line 2: invalid password hash: not a bcrypt, apr1, SHA, SHA-256 crypt or SHA-512 crypt hash"
  - "Warning TricksterTrafficPolicy shop/missing Invalid: Secret shop/nobody in spec.authentication.basic.usersFrom does not exist"
  - "Warning TricksterTrafficPolicy shop/strangers NoEffect: spec.authentication.basic.usersFrom: Secret shop/users: line 2: invalid password hash: not a bcrypt, apr1, SHA, SHA-256 crypt or SHA-512 crypt hash"
  - "Warning TricksterTrafficPolicy shop/users NoEffect: spec.authentication.basic.usersFrom: Secret shop/users: line 2: invalid password hash: not a bcrypt, apr1, SHA, SHA-256 crypt or SHA-512 crypt hash"
