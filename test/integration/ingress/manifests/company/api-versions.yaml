# GET https://api.corp.test/v1/orders/5 -> 200 orders-v1 /orders/5
# GET https://api.corp.test/v2/orders/5?expand=items -> 200 orders-v2 /orders/5?expand=items
# GET https://api.corp.test/v3/orders -> 404
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: orders-api
  namespace: orders
  annotations:
    nginx.ingress.kubernetes.io/rewrite-target: /$1
spec:
  ingressClassName: nginx
  tls: [{ hosts: [api.corp.test], secretName: api-tls }]
  rules:
    - host: api.corp.test
      http:
        paths:
          - path: /v1/(.*)
            pathType: ImplementationSpecific
            backend: { service: { name: orders-v1, port: { number: 80 } } }
          - path: /v2/(.*)
            pathType: ImplementationSpecific
            backend: { service: { name: orders-v2, port: { number: 80 } } }
