# GET http://tools.home.test/whoami -> 200 whoami /
# GET http://tools.home.test/whoami/headers?all=1 -> 200 whoami /headers?all=1
# GET http://tools.home.test/speedtest/backend/empty.php -> 200 speedtest /backend/empty.php
# GET http://tools.home.test/whoamix -> 404
# Several small tools below one host.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: tools
  annotations:
    nginx.ingress.kubernetes.io/use-regex: 'true'
    nginx.ingress.kubernetes.io/rewrite-target: /$2
spec:
  ingressClassName: nginx
  rules:
    - host: tools.home.test
      http:
        paths:
          - path: /whoami(/|$)(.*)
            pathType: ImplementationSpecific
            backend: { service: { name: whoami, port: { number: 80 } } }
          - path: /speedtest(/|$)(.*)
            pathType: ImplementationSpecific
            backend: { service: { name: speedtest, port: { number: 80 } } }
