# GET https://www.corp.test/about -> 200 website /about (content-security-policy: default-src 'self'; img-src *) (x-content-type-options: nosniff)
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: website
  namespace: web
  annotations:
    nginx.ingress.kubernetes.io/configuration-snippet: |
      # as the auditors asked
      more_set_headers "Content-Security-Policy: default-src 'self'; img-src *";
      more_set_headers "X-Content-Type-Options: nosniff";
      proxy_set_header X-Site corporate;
spec:
  ingressClassName: nginx
  tls: [{ hosts: [www.corp.test], secretName: website-tls }]
  rules:
    - host: www.corp.test
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: website, port: { number: 80 } } } }],
        }
