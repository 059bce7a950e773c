# GET http://ha.home.test/lovelace -> 200 home-assistant /lovelace
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: home-assistant
  annotations:
    nginx.org/websocket-services: home-assistant
    nginx.ingress.kubernetes.io/proxy-read-timeout: '3600'
    nginx.ingress.kubernetes.io/proxy-send-timeout: '3600'
spec:
  ingressClassName: nginx
  rules:
    - host: ha.home.test
      http:
        paths:
          - {
              path: /,
              pathType: Prefix,
              backend: { service: { name: home-assistant, port: { number: 8123 } } },
            }
