# GET http://flows.home.test/ui -> 403
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: node-red
  namespace: automation
  annotations:
    # not from this machine itself
    nginx.ingress.kubernetes.io/denylist-source-range: 127.0.0.0/8
spec:
  ingressClassName: nginx
  rules:
    - host: flows.home.test
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: node-red, port: { number: 1880 } } } }],
        }
