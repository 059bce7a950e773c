apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: shop }
spec:
  parentRefs: [{ name: edge }]
  hostnames: ['shop.${CASE}.test']
  rules:
    - name: members
      backendRefs: [{ name: origin, port: 80 }, { name: canary, port: 80, weight: 0 }]
    - matches: [{ path: { value: /public } }]
      backendRefs: [{ name: origin, port: 80 }]
---
# A canary between releases: it has no pods.
apiVersion: v1
kind: Service
metadata: { name: canary }
spec:
  selector: { app: canary }
  ports: [{ port: 80, targetPort: 8080 }]
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: members }
spec:
  targetRefs: [{ kind: HTTPRoute, name: shop, sectionName: members }]
  authentication: { basic: { usersFrom: { name: first } } }
