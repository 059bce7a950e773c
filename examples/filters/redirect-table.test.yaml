filter: redirect-table.ts
parameters:
  redirects: |
    /about-us /company
    /blog https://blog.example.com/
cases:
  - name: redirects and keeps the query
    request: { url: '/about-us?lang=de' }
    expect:
      status: 301
      headers: { location: '/company?lang=de' }
  - name: forwards every other path
    request: { url: /company }
    expect: { forwarded: true }
