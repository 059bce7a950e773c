# GET http://app.corp.test/ -> 200 spa /
# GET http://app.corp.test/missing -> 200 error-pages / [x-code: 404] [x-original-uri: /missing]
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: spa
  namespace: front
  annotations:
    nginx.ingress.kubernetes.io/custom-http-errors: '404,503'
    nginx.ingress.kubernetes.io/default-backend: error-pages
spec:
  ingressClassName: nginx
  rules:
    - host: app.corp.test
      http:
        { paths: [{ path: /, pathType: Prefix, backend: { service: { name: spa, port: { number: 80 } } } }] }
