# GET http://printer.home.test/api/job -> 200 octoprint /api/job [host: octopi.local]
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: octoprint
  annotations:
    nginx.ingress.kubernetes.io/upstream-vhost: octopi.local
spec:
  ingressClassName: nginx
  rules:
    - host: printer.home.test
      http:
        {
          paths:
            [
              {
                path: /,
                pathType: Prefix,
                backend: { service: { name: octoprint, port: { number: 5000 } } },
              },
            ],
        }
