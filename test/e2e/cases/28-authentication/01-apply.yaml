apiVersion: apps/v1
kind: Deployment
metadata: { name: login }
spec:
  selector: { matchLabels: { app: login } }
  template:
    metadata: { labels: { app: login } }
    spec:
      terminationGracePeriodSeconds: 5
      automountServiceAccountToken: false
      containers:
        - name: login
          image: e2e-identity-provider
          readinessProbe: { httpGet: { path: /ready, port: 8080 }, periodSeconds: 1 }
---
apiVersion: v1
kind: Service
metadata: { name: login }
spec:
  selector: { app: login }
  ports: [{ port: 80, targetPort: 8080 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: shop }
spec:
  parentRefs: [{ name: edge }]
  hostnames: ['shop.${CASE}.test']
  rules:
    - name: login
      matches: [{ path: { value: /oauth2 } }]
      backendRefs: [{ name: login, port: 80 }]
    - name: users
      matches: [{ path: { value: /users } }]
      backendRefs: [{ name: origin, port: 80 }]
    - name: tokens
      matches: [{ path: { value: /tokens } }]
      backendRefs: [{ name: origin, port: 80 }]
    - name: pages
      backendRefs: [{ name: origin, port: 80 }]
---
# alice:password
apiVersion: v1
kind: Secret
metadata: { name: users }
stringData: { auth: 'alice:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=' }
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: users }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, name: shop, sectionName: users }]
  authentication: { basic: { usersFrom: { name: users } } }
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: tokens }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, name: shop, sectionName: tokens }]
  authentication:
    jwt:
      issuer: https://identity.test
      keys: { backendRef: { name: login, port: 80 }, path: /oauth2/keys }
      requiredScopes: [read]
      claimHeaders: { sub: X-Revision }
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: pages }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, name: shop, sectionName: pages }]
  authentication:
    service:
      backendRef: { name: login, port: 80 }
      path: /oauth2/auth
      responseHeaders: [X-Auth-Request-User]
      signIn: { url: /oauth2/start }
