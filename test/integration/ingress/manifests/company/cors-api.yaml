# OPTIONS https://search.corp.test/q (origin: https://app.corp.test) (access-control-request-method: GET) -> 204 (access-control-allow-origin: https://app.corp.test) (access-control-max-age: 600)
# GET https://search.corp.test/q (origin: https://app.corp.test) -> 200 search /q (access-control-allow-credentials: true)
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: search
  namespace: search
  annotations:
    nginx.ingress.kubernetes.io/enable-cors: 'true'
    nginx.ingress.kubernetes.io/cors-allow-origin: 'https://app.corp.test, https://*.partner.test'
    nginx.ingress.kubernetes.io/cors-allow-credentials: 'true'
    nginx.ingress.kubernetes.io/cors-max-age: '600'
spec:
  ingressClassName: nginx
  tls: [{ hosts: [search.corp.test], secretName: search-tls }]
  rules:
    - host: search.corp.test
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: search, port: { number: 80 } } } }],
        }
