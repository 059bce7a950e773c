# GET https://vault.home.test/api/sync -> 200 vaultwarden /api/sync
# GET https://vault.home.test/notifications/hub -> 200 vaultwarden-websocket /notifications/hub
# GET https://vault.home.test/notifications/hub/negotiate -> 200 vaultwarden /notifications/hub/negotiate
# GET https://vault.home.test/admin -> 403
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: vaultwarden
  namespace: vault
  annotations:
    nginx.ingress.kubernetes.io/proxy-connect-timeout: '10'
spec:
  ingressClassName: nginx
  tls:
    - { hosts: [vault.home.test], secretName: vault-tls }
  rules:
    - host: vault.home.test
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: { service: { name: vaultwarden, port: { number: 80 } } }
          - path: /notifications/hub
            pathType: Exact
            backend: { service: { name: vaultwarden-websocket, port: { number: 3012 } } }
---
# Nobody gets to the page of the administrator from outside.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: vaultwarden-admin
  namespace: vault
  annotations:
    nginx.ingress.kubernetes.io/whitelist-source-range: 192.168.1.0/24, 10.8.0.0/24
spec:
  ingressClassName: nginx
  tls:
    - { hosts: [vault.home.test], secretName: vault-tls }
  rules:
    - host: vault.home.test
      http:
        paths:
          - path: /admin
            pathType: Prefix
            backend: { service: { name: vaultwarden, port: { number: 80 } } }
