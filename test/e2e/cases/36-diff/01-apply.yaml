apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: web }
spec:
  parentRefs: [{ name: edge }]
  hostnames: ['web.${CASE}.test']
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
