apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: client }
spec:
  parentRefs: [{ name: edge }]
  hostnames: ['client.${CASE}.test']
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: server }
spec:
  parentRefs: [{ name: edge }]
  hostnames: ['server.${CASE}.test']
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
