apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: staff }
spec:
  parentRefs: [{ name: edge }]
  hostnames: ['staff.${CASE}.test']
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: staff }
spec:
  targetRefs: [{ kind: HTTPRoute, name: staff }]
  ipACL: { allow: [192.0.2.0/24] }
