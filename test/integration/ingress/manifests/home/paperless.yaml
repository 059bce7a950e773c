# GET https://paper.home.test/dashboard -> 200 paperless /dashboard (x-frame-options: SAMEORIGIN) (referrer-policy: no-referrer)
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: paperless
  annotations:
    nginx.ingress.kubernetes.io/proxy-body-size: 100m
    nginx.ingress.kubernetes.io/configuration-snippet: |
      add_header X-Frame-Options "SAMEORIGIN" always;
      add_header Referrer-Policy no-referrer;
spec:
  ingressClassName: nginx
  tls: [{ hosts: [paper.home.test], secretName: wildcard-home }]
  rules:
    - host: paper.home.test
      http:
        {
          paths:
            [
              {
                path: /,
                pathType: Prefix,
                backend: { service: { name: paperless, port: { number: 8000 } } },
              },
            ],
        }
