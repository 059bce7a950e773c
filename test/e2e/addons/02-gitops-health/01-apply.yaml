apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: shop }
spec:
  parentRefs: [{ name: edge }]
  hostnames: ['shop.${CASE}.test']
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterCachePolicy
metadata: { name: valid }
spec:
  targetRefs: [{ kind: HTTPRoute, name: shop }]
  handler: proxycache
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: broken }
spec:
  targetRefs: [{ kind: HTTPRoute, name: shop }]
  authentication: { basic: { usersFrom: { name: users } } }
---
apiVersion: trickstercache.org/v1alpha1
kind: CachePurge
metadata: { name: valid }
spec: { everything: true }
---
apiVersion: trickstercache.org/v1alpha1
kind: CachePurge
metadata: { name: refused }
spec: { urls: ['http://elsewhere.test/'] }
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterCachePolicy
metadata: { name: unmatched }
spec:
  targetSelectors: [{ kind: HTTPRoute, matchLabels: { cache: 'on' } }]
  handler: proxycache
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterFilter
metadata: { name: broken }
spec: { source: 'const limit: number = ;' }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: shared }
spec:
  gatewayClassName: trickster
  listeners: [{ name: http, port: 80, protocol: HTTP, hostname: 'shared.${CASE}.example' }]
  allowedListeners: { namespaces: { from: Same } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: { name: team }
spec:
  parentRef: { name: shared }
  listeners:
    - { name: http, port: 80, protocol: HTTP, hostname: 'team.${CASE}.example' }
    - name: https
      port: 443
      protocol: HTTPS
      hostname: 'team.${CASE}.example'
      tls: { certificateRefs: [{ name: team }] }
