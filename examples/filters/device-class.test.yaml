filter: device-class.ts
cases:
  - name: recognizes a phone
    request:
      headers: { user-agent: Mozilla/5.0 (iPhone) Mobile/15E148 }
    expect:
      requestHeaders: { x-device: mobile }
      cacheKey: [mobile]
      headers: { vary: User-Agent }
  - name: ignores the class that a client claims
    request:
      headers: { x-device: tablet }
    expect:
      requestHeaders: { x-device: desktop }
      cacheKey: [desktop]
