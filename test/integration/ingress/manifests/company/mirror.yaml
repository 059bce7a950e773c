# GET http://prices.corp.test/today -> 200 prices /today
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: prices
  namespace: prices
  annotations:
    nginx.ingress.kubernetes.io/mirror-target: http://prices-next.prices.svc.cluster.local$request_uri
    nginx.ingress.kubernetes.io/mirror-request-body: 'off'
spec:
  ingressClassName: nginx
  rules:
    - host: prices.corp.test
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: prices, port: { number: 80 } } } }],
        }
