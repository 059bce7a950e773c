# GET https://registry.corp.test/v2/_catalog -> 200 harbor-core /v2/_catalog
# GET https://registry.corp.test/api/v2.0/projects -> 200 harbor-core /api/v2.0/projects
# GET https://registry.corp.test/harbor/projects -> 200 harbor-portal /harbor/projects
# GET https://registry.corp.test/c/login -> 200 harbor-core /c/login
# GET https://registry.corp.test/chartrepo/x -> 200 harbor-core /chartrepo/x
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: harbor-ingress
  namespace: harbor
  labels: { app: harbor, chart: harbor, heritage: Helm, release: harbor }
  annotations:
    ingress.kubernetes.io/proxy-body-size: '0'
    ingress.kubernetes.io/ssl-redirect: 'true'
    nginx.ingress.kubernetes.io/proxy-body-size: '0'
    nginx.ingress.kubernetes.io/ssl-redirect: 'true'
spec:
  ingressClassName: nginx
  tls:
    - secretName: harbor-ingress
      hosts:
        - registry.corp.test
  rules:
    - http:
        paths:
          - {
              path: /api/,
              pathType: Prefix,
              backend: { service: { name: harbor-core, port: { number: 80 } } },
            }
          - {
              path: /service/,
              pathType: Prefix,
              backend: { service: { name: harbor-core, port: { number: 80 } } },
            }
          - {
              path: /v2/,
              pathType: Prefix,
              backend: { service: { name: harbor-core, port: { number: 80 } } },
            }
          - {
              path: /chartrepo/,
              pathType: Prefix,
              backend: { service: { name: harbor-core, port: { number: 80 } } },
            }
          - { path: /c/, pathType: Prefix, backend: { service: { name: harbor-core, port: { number: 80 } } } }
          - { path: /, pathType: Prefix, backend: { service: { name: harbor-portal, port: { number: 80 } } } }
      host: registry.corp.test
