commands:
  - run: request "http://any/a?utm_source=x" --host shop.$CASE.test --at leader --status 200 --response-header 'access-control-allow-origin=https://a.test' --response-header 'x-trickster-result=status=kmiss; reason=uri-miss; cache=default; key='
  - run: request "http://any/a" --host shop.$CASE.test --at leader --status 200 --response-header 'x-trickster-result=status=hit; reason=fresh'

  # What contradicts itself is refused before it is stored, and the message names the field.
  - run: |
      try() {
        printf '%s' "apiVersion: trickstercache.org/v1alpha1
      kind: TricksterCachePolicy
      metadata: { name: wrong }
      spec: { targetRefs: [{ kind: HTTPRoute, name: shop }], $1 }" | k apply --dry-run=server -f - 2>&1 || true
      }
      try 'maxTTL: 1m, freshness: { maxTTL: 1m }'
      try 'collapsedForwarding: basic, collapse: { mode: basic }'
      try 'cacheKeyParams: [a], key: { query: { sort: true } }'
      try 'cacheKeyHeaders: [a], key: { headers: [a] }'
      try 'key: { query: { names: [a] } }'
      try 'freshness: { statusTTLs: { "4xx": 10s } }'
      try 'bypass: { requestCacheControl: AllowFrom }'
      try 'cors: { headers: { X-A: b } }'
      try 'cors: { mode: disable, headers: { Access-Control-Max-Age: "5" } }'
      try 'requestHeaders: { "a b": c }'
      try 'maxTTL: 10'
      try 'limits: { maxObjectSize: big }'
    expect:
      - maxTTL and freshness.maxTTL are the same setting
      - collapsedForwarding and collapse.mode are the same setting
      - cacheKeyParams and key.query are the same setting
      - cacheKeyHeaders and key.headers are the same setting
      - names is required for mode Include and Exclude
      - keys must be status codes
      - allowFrom is required for requestCacheControl AllowFrom
      - headers must be Access-Control headers
      - headers is only allowed for mode merge and replace
      - keys must be header names
      - spec.maxTTL
      - spec.limits.maxObjectSize
    reject: [created]
