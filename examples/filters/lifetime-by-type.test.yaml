filter: lifetime-by-type.ts
cases:
  - name: keeps an image for a day
    backendResponse:
      headers: { content-type: image/png }
    expect: { ttl: 86400, tags: [assets] }
  - name: keeps a page for a minute
    backendResponse:
      headers: { content-type: text/html; charset=utf-8 }
    expect: { ttl: 60, tags: [] }
  - name: bypasses the cache for a request with a cookie
    request:
      headers: { cookie: session=1 }
    expect: { bypass: true }
  - name: leaves a private page private
    backendResponse:
      headers: { content-type: text/html, cache-control: private }
    expect:
      ttl: null
      headers: { cache-control: private }
