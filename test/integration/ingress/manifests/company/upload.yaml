# POST http://upload.corp.test/files {2000} -> 413
# POST http://upload.corp.test/files {900} -> 200 upload /files
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: upload
  namespace: files
  annotations:
    nginx.ingress.kubernetes.io/proxy-body-size: 1k
spec:
  ingressClassName: nginx
  rules:
    - host: upload.corp.test
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: upload, port: { number: 80 } } } }],
        }
