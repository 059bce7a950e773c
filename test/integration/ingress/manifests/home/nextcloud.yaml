# GET http://cloud.home.test/apps/files -> 308 https://cloud.home.test/apps/files
# GET https://cloud.home.test/apps/files -> 200 nextcloud /apps/files (strict-transport-security: max-age=15552000; includeSubDomains)
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: nextcloud
  namespace: nextcloud
  labels:
    app.kubernetes.io/name: nextcloud
    app.kubernetes.io/managed-by: Helm
  annotations:
    cert-manager.io/cluster-issuer: letsencrypt-production
    nginx.ingress.kubernetes.io/proxy-body-size: 16G
    nginx.ingress.kubernetes.io/proxy-buffering: 'off'
    nginx.ingress.kubernetes.io/proxy-request-buffering: 'off'
    nginx.ingress.kubernetes.io/configuration-snippet: |
      more_set_headers "Strict-Transport-Security: max-age=15552000; includeSubDomains";
spec:
  ingressClassName: nginx
  tls:
    - secretName: nextcloud-tls
      hosts:
        - cloud.home.test
  rules:
    - host: cloud.home.test
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: nextcloud
                port:
                  number: 8080
