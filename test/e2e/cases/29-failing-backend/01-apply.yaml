apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: shop }
spec:
  parentRefs: [{ name: edge }]
  hostnames: ['shop.${CASE}.test']
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: origin }
spec:
  targetRefs: [{ kind: Service, name: origin }]
  backends:
    healthCheck: { http: { path: /healthy }, interval: 500ms, failureThreshold: 1, recoveryThreshold: 1 }
    ejection: { baseTime: 2s }
