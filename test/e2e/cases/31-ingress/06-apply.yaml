# Until the pod has gone, Kubernetes leaves everything else of a deleted namespace as it is.
apiVersion: v1
kind: Pod
metadata: { name: held, namespace: '${NAMESPACE}-old', finalizers: [e2e.test/held] }
spec:
  containers: [{ name: origin, image: e2e-origin }]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: moved, namespace: '${NAMESPACE}-old' }
spec:
  ingressClassName: trickster
  rules:
    - host: moved.test
      http:
        { paths: [{ path: /, pathType: Prefix, backend: { service: { name: gone, port: { number: 80 } } } }] }
