# GET http://crm.corp.test/contacts -> 302 https://status.corp.test/crm
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: crm
  namespace: crm
  annotations:
    nginx.ingress.kubernetes.io/temporal-redirect: https://status.corp.test/crm
spec:
  ingressClassName: nginx
  rules:
    - host: crm.corp.test
      http:
        { paths: [{ path: /, pathType: Prefix, backend: { service: { name: crm, port: { number: 80 } } } }] }
