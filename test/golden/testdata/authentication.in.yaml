kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: shop}
spec:
  gatewayClassName: lab
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
kind: Service
metadata: {name: web, namespace: shop}
spec: {ports: [{name: web, port: 80}]}
---
kind: Service
metadata: {name: login, namespace: auth}
spec: {ports: [{port: 4180}]}
---
kind: ReferenceGrant
metadata: {name: gateways, namespace: auth}
spec:
  from: [{group: trickstercache.org, kind: TricksterTrafficPolicy, namespace: shop}]
  to: [{group: "", kind: Service}]
---
kind: HTTPRoute
metadata: {name: web, namespace: shop}
spec:
  parentRefs: [{name: edge}]
  hostnames: [shop.test]
  rules:
    - {name: users, matches: [{path: {value: /users}}], backendRefs: [{name: web, port: 80}]}
    - {name: tokens, matches: [{path: {value: /tokens}}], backendRefs: [{name: web, port: 80}]}
    # Who is sent elsewhere need not say who it is.
    - {matches: [{path: {value: /old}}], filters: [{type: RequestRedirect, requestRedirect: {scheme: https}}]}
    - {name: login, matches: [{path: {value: /login}}], backendRefs: [{name: web, port: 80}]}
    - {name: certificates, matches: [{path: {value: /certificates}}], backendRefs: [{name: web, port: 80}]}
    - {name: missing, matches: [{path: {value: /missing}}], backendRefs: [{name: web, port: 80}]}
    - {name: broken, matches: [{path: {value: /broken}}], backendRefs: [{name: web, port: 80}]}
---
# alice:password and a line that nobody can use.
kind: Secret
metadata: {name: users, namespace: shop}
stringData:
  auth: |
    alice:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=
    bob:hunter2
---
# An address or a password is enough.
kind: TricksterTrafficPolicy
metadata: {name: users, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: web, sectionName: users}]
  ipACL: {allow: [10.0.0.0/8]}
  authentication:
    satisfy: any
    basic: {usersFrom: {name: users}, realm: Shop, userHeader: X-User}
---
# Nor does an address stand for a password because nobody has denied it.
kind: TricksterTrafficPolicy
metadata: {name: strangers, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: web, sectionName: users}]
  ipACL: {deny: [10.9.0.0/16]}
  authentication:
    satisfy: any
    basic: {usersFrom: {name: users}}
---
kind: TricksterTrafficPolicy
metadata: {name: tokens, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: web, sectionName: tokens}]
  authentication:
    jwt:
      issuer: https://issuer.test
      audiences: [shop]
      keys: {inline: '{"keys":[{"kty":"EC","x":"ZR9OZqBknGS1MZaG7q0VLRaHv-TJkIIW13N1bEpQ5mk","y":"FpS5BC2YPbDahDBVBvRiLjRTa0gqVIm7Ulnr-aaDKOM","crv":"P-256","kid":"a"}]}'}
      tokenFrom: ["header:Authorization", "cookie:token"]
      requiredClaims: [{claim: groups, values: [staff]}]
      claimHeaders: {email: X-Email}
    service:
      url: https://policy.test/check?app=shop
---
kind: TricksterTrafficPolicy
metadata: {name: login, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: web, sectionName: login}]
  authentication:
    service:
      backendRef: {name: login, namespace: auth, port: 4180}
      path: /oauth2/auth
      setHeaders: {X-Key: secret}
      responseHeaders: [X-Auth-Request-User]
      signIn: {url: /oauth2/start}
      cache: {key: ["cookie:_oauth2_proxy"]}
---
kind: TricksterTrafficPolicy
metadata: {name: certificates, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: web, sectionName: certificates}]
  authentication:
    clientCertificate: {names: ["*.users.test"], headers: {subject: X-Subject, certificate: Client-Cert}}
---
kind: TricksterTrafficPolicy
metadata: {name: everybody, namespace: shop}
spec:
  targetRefs: [{kind: Gateway, name: edge}]
  ipACL: {deny: [192.0.2.0/24]}
  authentication: {basic: {usersFrom: {name: users}}}
---
# What cannot be honoured is closed.
kind: TricksterTrafficPolicy
metadata: {name: missing, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: web, sectionName: missing}]
  authentication: {basic: {usersFrom: {name: nobody}}}
---
kind: Secret
metadata: {name: plain, namespace: shop}
stringData: {carol: hunter2}
---
kind: TricksterTrafficPolicy
metadata: {name: broken, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: web, sectionName: broken}]
  authentication: {basic: {usersFrom: {name: plain}}}
