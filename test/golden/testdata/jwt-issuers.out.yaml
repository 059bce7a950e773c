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
            - authentication/infra/tokens
        - index: 1
          matches:
            - path:
                type: prefix
                value: /healthz
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/web/80
          timeouts: {}
          accessControls:
            - identity-removal/infra/tokens
  upstreams:
    - key: Service/infra/web/80
      protocol: http
      endpoints: []
    - key: authentication/infra/tokens/keys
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
    - key: authentication/infra/tokens/keys/1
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
    - key: authentication/infra/tokens
      type: authentication
      satisfy: all
      ways:
        - type: jwt
          realm: Restricted
          audiences: []
          algorithms:
            - Ed25519
          leewayMs: 30000
          userClaim: sub
          forwardToken: true
          issuer: https://login.example.com
          keys:
            upstream: authentication/infra/tokens/keys
            scheme: https
            authority: login.example.com
            path: /keys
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
          additionalIssuers:
            - issuer: login.example.com
              audiences: []
            - issuer: https://partner.example.com
              audiences:
                - shop
              keys:
                upstream: authentication/infra/tokens/keys/1
                scheme: https
                authority: partner.example.com
                path: /keys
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
          places:
            - type: header
              name: authorization
              prefix: "Bearer "
          requiredClaims: []
          scopes: []
          claimHeaders:
            - claim: sub
              header: X-User
    - key: identity-removal/infra/tokens
      type: identity-removal
      headers:
        - X-User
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
  - object: TricksterTrafficPolicy infra/tokens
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
          - "NoAudience True NoAudienceOrClaim: spec.authentication.jwt checks neither audiences nor a value of aud, azp or client_id in requiredClaims, so it refuses every token that has an aud claim"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
