# GET http://moved.corp.test/pay -> 200 checkout-next /pay
# GET http://moved.corp.test/pay (x-region: eu-1) -> 200 checkout-next /pay
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: moved, namespace: checkout }
spec:
  ingressClassName: nginx
  rules:
    - host: moved.corp.test
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: checkout, port: { number: 80 } } } }],
        }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: moved-canary
  namespace: checkout
  annotations:
    nginx.ingress.kubernetes.io/canary: 'true'
    nginx.ingress.kubernetes.io/canary-weight: '100'
spec:
  ingressClassName: nginx
  rules:
    - host: moved.corp.test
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
