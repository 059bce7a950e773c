# GET http://pihole.home.test/ -> 302 http://pihole.home.test/admin
# GET http://pihole.home.test/admin -> 200 pihole-web /admin
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: pihole
  namespace: dns
  annotations:
    nginx.ingress.kubernetes.io/app-root: /admin
spec:
  ingressClassName: nginx
  rules:
    - host: pihole.home.test
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: { service: { name: pihole-web, port: { name: http } } }
