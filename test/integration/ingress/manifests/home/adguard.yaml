# GET http://adguard.home.test/login.html -> 200 adguard-home /login.html
# GET http://dns.home.test/login.html -> 200 adguard-home /login.html
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: adguard-home
  namespace: dns
  annotations:
    nginx.ingress.kubernetes.io/server-alias: dns.home.test
spec:
  ingressClassName: nginx
  rules:
    - host: adguard.home.test
      http:
        {
          paths:
            [
              {
                path: /,
                pathType: Prefix,
                backend: { service: { name: adguard-home, port: { number: 3000 } } },
              },
            ],
        }
