# GET http://checkout.corp.test/pay -> 200 checkout /pay
# GET http://checkout.corp.test/pay (x-tester: always) -> 200 checkout-next /pay
# GET http://checkout.corp.test/pay (x-tester: never) -> 200 checkout /pay
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: checkout, namespace: checkout }
spec:
  ingressClassName: nginx
  rules:
    - host: checkout.corp.test
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: checkout, port: { number: 80 } } } }],
        }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: checkout-canary
  namespace: checkout
  annotations:
    nginx.ingress.kubernetes.io/canary: 'true'
    nginx.ingress.kubernetes.io/canary-by-header: X-Tester
spec:
  ingressClassName: nginx
  rules:
    - host: checkout.corp.test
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
