# GET https://unifi.home.test/manage -> 200 unifi /manage
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: unifi
  namespace: network
  annotations:
    nginx.ingress.kubernetes.io/backend-protocol: 'HTTPS'
    nginx.ingress.kubernetes.io/proxy-ssl-verify: 'off'
    nginx.ingress.kubernetes.io/proxy-body-size: 8m
spec:
  ingressClassName: nginx
  tls: [{ hosts: [unifi.home.test], secretName: wildcard-home }]
  rules:
    - host: unifi.home.test
      http:
        paths:
          - { path: /, pathType: Prefix, backend: { service: { name: unifi, port: { number: 8443 } } } }
