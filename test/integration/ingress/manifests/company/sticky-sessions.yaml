# GET http://legacy.corp.test/login.jsp -> 200 legacy-erp /login.jsp (set-cookie: route=*)
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: legacy-erp
  namespace: erp
  annotations:
    nginx.ingress.kubernetes.io/affinity: cookie
    nginx.ingress.kubernetes.io/affinity-mode: persistent
    nginx.ingress.kubernetes.io/session-cookie-name: route
    nginx.ingress.kubernetes.io/session-cookie-max-age: '172800'
    nginx.ingress.kubernetes.io/session-cookie-expires: '172800'
spec:
  ingressClassName: nginx
  rules:
    - host: legacy.corp.test
      http:
        {
          paths:
            [
              {
                path: /,
                pathType: Prefix,
                backend: { service: { name: legacy-erp, port: { number: 8080 } } },
              },
            ],
        }
