# The Ingress of the second namespace is created first, and also wins a tie by name.
apiVersion: v1
kind: Namespace
metadata: { name: 'a-${NAMESPACE}' }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: blog, namespace: 'a-${NAMESPACE}' }
spec:
  ingressClassName: trickster
  rules:
    - host: blog.owned.example
      http:
        { paths: [{ path: /, pathType: Prefix, backend: { service: { name: none, port: { number: 80 } } } }] }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: shop, namespace: '${NAMESPACE}' }
spec:
  ingressClassName: trickster
  rules:
    - host: shop.owned.example
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: origin, port: { number: 80 } } } }],
        }
