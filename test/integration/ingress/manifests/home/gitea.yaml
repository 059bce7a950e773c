# GET https://git.home.test/user/login -> 200 gitea-http /user/login
# POST https://git.home.test/me/dotfiles/git-receive-pack -> 200 gitea-http /me/dotfiles/git-receive-pack
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: gitea
  namespace: git
  annotations:
    nginx.ingress.kubernetes.io/proxy-body-size: 512m
    nginx.ingress.kubernetes.io/client-body-buffer-size: 1m
spec:
  ingressClassName: nginx
  tls:
    - hosts:
        - git.home.test
      secretName: gitea-tls
  rules:
    - host: 'git.home.test'
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: gitea-http
                port:
                  number: 3000
