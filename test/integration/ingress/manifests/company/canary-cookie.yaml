# GET http://beta.corp.test/pay -> 200 checkout /pay
# GET http://beta.corp.test/pay (cookie: lang=de; beta=always) -> 200 checkout-next /pay
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: beta, namespace: checkout }
spec:
  ingressClassName: nginx
  rules:
    - host: beta.corp.test
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: checkout, port: { number: 80 } } } }],
        }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: beta-canary
  namespace: checkout
  annotations:
    nginx.ingress.kubernetes.io/canary: 'true'
    nginx.ingress.kubernetes.io/canary-by-cookie: beta
spec:
  ingressClassName: nginx
  rules:
    - host: beta.corp.test
      http:
        {
          paths:
            [
              {
                path: /,
                pathType: Prefix,
                backend: { service: { name: checkout-next, port: { number: 80 } } },
              },
            ],
        }
