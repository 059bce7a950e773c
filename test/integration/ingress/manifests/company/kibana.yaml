# GET https://logs.corp.test/app/discover -> 302 https://logs.corp.test/oauth2/start?rd=%2Fapp%2Fdiscover
# GET https://logs.corp.test/app/discover (cookie: _oauth2_proxy=ok) -> 200 kibana /app/discover [x-auth-request-user: somebody]
# GET https://logs.corp.test/oauth2/start -> 200 oauth2-proxy /oauth2/start
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: kibana
  namespace: logging
  annotations:
    nginx.ingress.kubernetes.io/auth-url: http://oauth2-proxy.logging.svc.cluster.local/oauth2/auth
    nginx.ingress.kubernetes.io/auth-signin: https://$host/oauth2/start?rd=$escaped_request_uri
    nginx.ingress.kubernetes.io/auth-response-headers: X-Auth-Request-User
spec:
  ingressClassName: nginx
  tls: [{ hosts: [logs.corp.test], secretName: logs-tls }]
  rules:
    - host: logs.corp.test
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: kibana, port: { number: 5601 } } } }],
        }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: oauth2-proxy, namespace: logging }
spec:
  ingressClassName: nginx
  tls: [{ hosts: [logs.corp.test], secretName: logs-tls }]
  rules:
    - host: logs.corp.test
      http:
        {
          paths:
            [
              {
                path: /oauth2,
                pathType: Prefix,
                backend: { service: { name: oauth2-proxy, port: { number: 80 } } },
              },
            ],
        }
