# Responses under /cached are cached for up to a minute. The X-Trickster-Result header shows the cache status.
apiVersion: trickstercache.org/v1alpha1
kind: TricksterCachePolicy
metadata:
  name: shop-cache
  namespace: default
spec:
  targetRefs:
    - group: gateway.networking.k8s.io
      kind: HTTPRoute
      name: shop
      sectionName: cached
  handler: proxycache
  freshness:
    maxTTL: 1m
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterCachePolicy
metadata:
  name: series
  namespace: default
spec:
  targetRefs:
    - group: gateway.networking.k8s.io
      kind: HTTPRoute
      name: shop
      sectionName: series
  provider: prometheus
