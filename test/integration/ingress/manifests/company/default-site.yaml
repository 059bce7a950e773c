# GET http://whatever.test/ -> 200 landing /
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: catch-all, namespace: web }
spec:
  ingressClassName: nginx
  defaultBackend: { service: { name: landing, port: { number: 80 } } }
