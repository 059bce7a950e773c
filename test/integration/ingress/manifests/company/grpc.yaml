# POST https://grpc.corp.test/inventory.v1.Stock/Get -> 200 inventory /inventory.v1.Stock/Get
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: inventory
  namespace: inventory
  annotations:
    nginx.ingress.kubernetes.io/ssl-redirect: 'true'
    nginx.ingress.kubernetes.io/backend-protocol: GRPC
spec:
  ingressClassName: nginx
  tls: [{ hosts: [grpc.corp.test], secretName: grpc-tls }]
  rules:
    - host: grpc.corp.test
      http:
        {
          paths:
            [
              {
                path: /,
                pathType: Prefix,
                backend: { service: { name: inventory, port: { number: 9090 } } },
              },
            ],
        }
