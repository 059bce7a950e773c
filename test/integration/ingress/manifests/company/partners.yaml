# GET https://partners.corp.test/invoices -> 400
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: partners
  namespace: billing
  annotations:
    nginx.ingress.kubernetes.io/auth-tls-secret: billing/partners-ca
    nginx.ingress.kubernetes.io/auth-tls-verify-client: 'on'
    nginx.ingress.kubernetes.io/auth-tls-verify-depth: '1'
    nginx.ingress.kubernetes.io/auth-tls-pass-certificate-to-upstream: 'true'
spec:
  ingressClassName: nginx
  tls: [{ hosts: [partners.corp.test], secretName: partners-tls }]
  rules:
    - host: partners.corp.test
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: invoices, port: { number: 80 } } } }],
        }
