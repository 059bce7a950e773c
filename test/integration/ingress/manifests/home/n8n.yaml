# GET https://n8n.home.test/webhook/lights (origin: https://dashboard.home.test) -> 200 n8n /webhook/lights (access-control-allow-origin: https://dashboard.home.test)
# GET https://n8n.home.test/rest/login -> 200 n8n /rest/login
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: n8n-webhooks
  namespace: automation
  annotations:
    nginx.ingress.kubernetes.io/enable-cors: 'true'
    nginx.ingress.kubernetes.io/cors-allow-origin: 'https://dashboard.home.test'
    nginx.ingress.kubernetes.io/cors-allow-methods: 'GET, POST'
spec:
  ingressClassName: nginx
  tls: [{ hosts: [n8n.home.test], secretName: n8n-tls }]
  rules:
    - host: n8n.home.test
      http:
        {
          paths:
            [
              {
                path: /webhook,
                pathType: Prefix,
                backend: { service: { name: n8n, port: { number: 5678 } } },
              },
            ],
        }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: n8n
  namespace: automation
spec:
  ingressClassName: nginx
  tls: [{ hosts: [n8n.home.test], secretName: n8n-tls }]
  rules:
    - host: n8n.home.test
      http:
        {
          paths: [{ path: /, pathType: Prefix, backend: { service: { name: n8n, port: { number: 5678 } } } }],
        }
