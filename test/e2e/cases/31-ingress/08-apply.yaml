apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: moved }
spec:
  ingressClassName: trickster
  rules:
    - host: moved.test
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: origin, port: { number: 80 } } } }],
        }
