apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: storefront }
spec:
  parentRefs: [{ name: edge }]
  hostnames: ['shop.${CASE}.test']
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterCachePolicy
metadata: { name: storefront }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, name: storefront }]
  handler: proxycache
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: limits }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: Gateway, name: edge }]
  rateLimits: [{ limit: 1, window: 1h, mode: detect }]
---
# Another team on the same Gateway.
apiVersion: v1
kind: Namespace
metadata: { name: e2e-rival }
