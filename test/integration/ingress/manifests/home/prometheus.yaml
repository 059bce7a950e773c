# GET http://metrics.home.test/prometheus/graph?g0.expr=up -> 200 prometheus-server /graph?g0.expr=up [x-forwarded-prefix: /prometheus]
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: prometheus
  namespace: monitoring
  annotations:
    nginx.ingress.kubernetes.io/rewrite-target: /$1
    nginx.ingress.kubernetes.io/x-forwarded-prefix: /prometheus
spec:
  ingressClassName: nginx
  rules:
    - host: metrics.home.test
      http:
        paths:
          - path: /prometheus/(.*)
            pathType: ImplementationSpecific
            backend: { service: { name: prometheus-server, port: { number: 80 } } }
