# GET http://blog.home.test/2019/11/first-post -> 301 https://www.home.test/blog
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: old-blog
  annotations:
    nginx.ingress.kubernetes.io/permanent-redirect: https://www.home.test/blog
spec:
  ingressClassName: nginx
  rules:
    - host: blog.home.test
      http:
        { paths: [{ path: /, pathType: Prefix, backend: { service: { name: blog, port: { number: 80 } } } }] }
