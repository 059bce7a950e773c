# The intended differences from the previous release. Empty this list after a release.
#
# `site`, `request` (optional) and `change` are regular expressions for the parts of a reported line:
#   FAIL site | request | change
# `corrects` states the wrong result of the previous release. If that result was safe and right, fix the code instead.
- site: ^ingress nginx \w+ (traefik-middleware|alb-internal|kong-plugin)$
  change: '^status: 500 -> 200$'
  corrects: An annotation that ingress-nginx ignores closed an Ingress of its class.
- site: ^purge (x-purge-key|x-acquia-purge)$
  change: '^(status: 400 -> 200|fetched-for: before -> after)$'
  corrects: A header that identifies the sender of a purge was refused as a selector, so the old page stayed.
- site: ^steps(?=.*login).*(read-user|loop-headers|limit-by-user)
  request: ^(signed in|own X-User|POST)$
  change: '^status: 500 -> (200|401|403)$'
  corrects: A step that read the identity or listed the headers before ExternalAuth failed requests that were safe.
- site: ^steps(?=.*login).*(read-user|limit-by-user)
  request: ^anonymous$
  change: '^status: 500 -> (401|403)$'
  corrects: With such a step, an anonymous client got 500 instead of the denial.
- site: ^steps(?=.*(strip-prefix|set-token|respond) .*login).*(read-user|loop-headers)
  request: ^anonymous$
  change: '^status: 500 -> 200$'
  corrects: Such a step also failed anonymous requests that the listed order of the same filters admits without it.
- site: ^steps.* set-constant .*login
  request: ^escaped path$
  change: '^status: 400 -> (200|202|401)$'
  corrects: An escaped path was refused after a constant header, although ExternalAuth can check it.
- site: ^cache-\w+ (public-expired|no-lifetime) (session|analytics|bearer|custom-token|htmx)$
  request: ^(anonymous|visitor 2)$
  change: '^fetched-for: (visitor 1 -> anonymous|(visitor 1|anonymous) -> visitor 2)$'
  corrects: If two clients' responses without a lifetime had the same ETag, one client got the other's body.
- site: ^cache-stale public-expired
  request: ^anonymous in an outage$
  change: '^status: 503 -> 200$'
  corrects: One visitor with a cookie or an unknown header ended stale-if-error for anonymous clients.
- site: ^series (cloudflare-tunnel|azure)$
  change: '^cache: forwarded -> hit$'
  corrects: The tracing headers of a load balancer kept clients from sharing time series.
