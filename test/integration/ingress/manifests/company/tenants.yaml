# GET https://acme.apps.corp.test/ -> 200 tenants /
# GET http://a.b.apps.corp.test/ -> 404
# GET https://admin.apps.corp.test/ -> 200 tenants-admin /
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: tenants, namespace: tenants }
spec:
  ingressClassName: nginx
  tls: [{ hosts: ['*.apps.corp.test'], secretName: apps-wildcard }]
  rules:
    - host: '*.apps.corp.test'
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: tenants, port: { number: 80 } } } }],
        }
    - host: admin.apps.corp.test
      http:
        {
          paths:
            [
              {
                path: /,
                pathType: Prefix,
                backend: { service: { name: tenants-admin, port: { number: 80 } } },
              },
            ],
        }
