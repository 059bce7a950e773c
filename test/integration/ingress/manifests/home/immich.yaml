# GET https://photos.home.test/api/assets -> 200 immich-server /api/assets
# GET http://photos.home.test/api/assets -> 308 https://photos.home.test/api/assets
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: immich-server
  namespace: photos
  annotations:
    cert-manager.io/cluster-issuer: home-ca
    nginx.ingress.kubernetes.io/proxy-body-size: '0'
    nginx.ingress.kubernetes.io/proxy-read-timeout: '600'
    nginx.ingress.kubernetes.io/force-ssl-redirect: 'true'
spec:
  ingressClassName: nginx
  tls: [{ hosts: [photos.home.test], secretName: immich-tls }]
  rules:
    - host: photos.home.test
      http:
        {
          paths:
            [
              {
                path: /,
                pathType: Prefix,
                backend: { service: { name: immich-server, port: { number: 2283 } } },
              },
            ],
        }
