# GET https://sso.corp.test/realms/staff -> 200 keycloak /realms/staff
# GET https://sso.corp.test/metrics -> 403
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: keycloak
  namespace: sso
  annotations:
    nginx.ingress.kubernetes.io/proxy-buffer-size: 128k
    nginx.ingress.kubernetes.io/proxy-buffers-number: '4'
    nginx.ingress.kubernetes.io/proxy-busy-buffers-size: 256k
spec:
  ingressClassName: nginx
  tls: [{ hosts: [sso.corp.test], secretName: sso-tls }]
  rules:
    - host: sso.corp.test
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: keycloak, port: { number: 8080 } } } }],
        }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: keycloak-closed
  namespace: sso
  annotations:
    nginx.ingress.kubernetes.io/configuration-snippet: 'deny all;'
spec:
  ingressClassName: nginx
  tls: [{ hosts: [sso.corp.test], secretName: sso-tls }]
  rules:
    - host: sso.corp.test
      http:
        {
          paths:
            [
              {
                path: /metrics,
                pathType: Prefix,
                backend: { service: { name: keycloak, port: { number: 8080 } } },
              },
            ],
        }
