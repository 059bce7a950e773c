# GET https://s3.home.test/photos/?list-type=2 -> 200 minio /photos/?list-type=2
# GET https://minio.home.test/browser -> 200 minio-console /browser
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: minio
  namespace: storage
  annotations:
    nginx.ingress.kubernetes.io/proxy-body-size: 5t
    nginx.ingress.kubernetes.io/proxy-buffering: 'off'
    nginx.ingress.kubernetes.io/proxy-http-version: '1.1'
spec:
  ingressClassName: nginx
  tls:
    - hosts: [s3.home.test, minio.home.test]
      secretName: minio-tls
  rules:
    - host: s3.home.test
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: minio, port: { number: 9000 } } } }],
        }
    - host: minio.home.test
      http:
        {
          paths:
            [
              {
                path: /,
                pathType: Prefix,
                backend: { service: { name: minio-console, port: { number: 9001 } } },
              },
            ],
        }
