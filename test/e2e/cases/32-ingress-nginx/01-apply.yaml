# Classes of two controllers in one cluster: the one of ingress-nginx is its own until we are told to serve it.
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: { name: nginx }
spec: { controller: k8s.io/ingress-nginx }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: theirs
  annotations: { nginx.ingress.kubernetes.io/rewrite-target: /inside }
spec:
  ingressClassName: nginx
  rules:
    - host: theirs.in.${CASE}.test
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: origin, port: { number: 80 } } } }],
        }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: ours
  annotations: { nginx.ingress.kubernetes.io/rewrite-target: /inside }
spec:
  ingressClassName: trickster
  rules:
    - host: ours.in.${CASE}.test
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: origin, port: { number: 80 } } } }],
        }
