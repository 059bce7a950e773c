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
          image: e2e-oidc-provider
          env:
            - { name: ISSUER, value: 'http://login.${CASE}.test' }
            - { name: CLIENT_SECRET, value: secret-of-the-shop }
            - { name: REDIRECT_URI, value: 'http://shop.${CASE}.test/oauth2/callback' }
          readinessProbe: { httpGet: { path: /jwks, port: 8080 }, periodSeconds: 1 }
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
metadata: { name: login }
spec:
  parentRefs: [{ name: edge }]
  hostnames: ['login.${CASE}.test']
  rules: [{ backendRefs: [{ name: login, port: 80 }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: shop }
spec:
  parentRefs: [{ name: edge }]
  hostnames: ['shop.${CASE}.test']
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
---
apiVersion: v1
kind: Secret
metadata: { name: oidc }
stringData: { client-secret: secret-of-the-shop }
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: login }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, name: shop }]
  authentication:
    oidc:
      issuer: 'http://login.${CASE}.test'
      backendRef: { name: login, port: 80 }
      clientID: shop
      clientSecret: { name: oidc }
      # The origin reports this header.
      claimHeaders: { sub: X-Revision }
