# GET https://k8s.corp.test/ -> 401
# GET https://ops:correct-horse@k8s.corp.test/api/v1/login -> 200 kubernetes-dashboard /api/v1/login
apiVersion: v1
kind: Secret
metadata: { name: ops-users, namespace: kubernetes-dashboard }
stringData:
  ops: $apr1$7lJb1Hk1$o.rP0wTtTyfSWqisqI7nR1
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: kubernetes-dashboard
  namespace: kubernetes-dashboard
  annotations:
    nginx.ingress.kubernetes.io/backend-protocol: HTTPS
    nginx.ingress.kubernetes.io/auth-type: basic
    nginx.ingress.kubernetes.io/auth-secret: kubernetes-dashboard/ops-users
    nginx.ingress.kubernetes.io/auth-secret-type: auth-map
spec:
  ingressClassName: nginx
  tls: [{ hosts: [k8s.corp.test], secretName: dashboard-tls }]
  rules:
    - host: k8s.corp.test
      http:
        {
          paths:
            [
              {
                path: /,
                pathType: Prefix,
                backend: { service: { name: kubernetes-dashboard, port: { number: 443 } } },
              },
            ],
        }
