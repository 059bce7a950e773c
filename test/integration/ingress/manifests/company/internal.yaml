# GET http://wiki.corp.test/start -> 200 wiki /start
# GET http://wiki.corp.test/start (x-forwarded-for: 10.1.2.3) -> 200 wiki /start
# Either from the office's network or with a password.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: wiki
  namespace: wiki
  annotations:
    nginx.ingress.kubernetes.io/satisfy: any
    nginx.ingress.kubernetes.io/whitelist-source-range: 127.0.0.0/8,10.0.0.0/8
    nginx.ingress.kubernetes.io/auth-type: basic
    nginx.ingress.kubernetes.io/auth-secret: wiki-users
spec:
  ingressClassName: nginx
  rules:
    - host: wiki.corp.test
      http:
        { paths: [{ path: /, pathType: Prefix, backend: { service: { name: wiki, port: { number: 80 } } } }] }
---
apiVersion: v1
kind: Secret
metadata: { name: wiki-users, namespace: wiki }
stringData: { auth: 'editor:$apr1$7lJb1Hk1$o.rP0wTtTyfSWqisqI7nR1' }
