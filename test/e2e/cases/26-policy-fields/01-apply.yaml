# Every group at once: the API server takes them, and the gateway serves by them.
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
metadata: { name: shop }
spec:
  targetRefs: [{ kind: HTTPRoute, name: shop }]
  handler: proxycache
  key:
    {
      query: { mode: Exclude, names: ['utm_*'], sort: true },
      headers: [X-Tenant],
      cookies: [currency],
      vary: Ignore,
    }
  freshness:
    {
      maxTTL: 1h,
      minTTL: 1s,
      defaultTTL: 1m,
      statusTTLs: { '404': 10s },
      heuristicPercent: 20,
      heuristicMax: 1h,
    }
  stale: { whileRevalidate: 10s, ifError: 1h, ifErrorCodes: [500, 503], serveOnOriginDown: true }
  bypass:
    { requestCacheControl: AllowFrom, allowFrom: [192.0.2.0/24], cookies: [session], headers: [X-Preview] }
  collapse: { mode: progressive, waitTimeout: 10s, hitForMissTTL: 10s }
  limits: { maxObjectSize: 1Mi }
  invalidation: { tagHeaders: [X-Tags] }
  requestHeaders: { X-From: gateway }
  cors: { mode: replace, headers: { Access-Control-Allow-Origin: 'https://a.test' } }
  explain: true
