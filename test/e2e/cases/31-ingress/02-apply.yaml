# An Ingress as everybody has it, with TLS and a cache policy.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: shop }
spec:
  ingressClassName: trickster
  tls: [{ hosts: ['shop.in.${CASE}.test'], secretName: wild }]
  rules:
    - host: shop.in.${CASE}.test
      http:
        paths:
          - { path: /, pathType: Prefix, backend: { service: { name: origin, port: { number: 80 } } } }
          - { path: /gone, pathType: Exact, backend: { service: { name: gone, port: { number: 80 } } } }
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterCachePolicy
metadata: { name: shop }
spec:
  targetRefs: [{ kind: Ingress, name: shop }]
  handler: proxycache
---
# Below the wildcard of a Gateway of the same namespace.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: beside }
spec:
  ingressClassName: trickster
  rules:
    - host: beside.${CASE}.test
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: origin, port: { number: 80 } } } }],
        }
