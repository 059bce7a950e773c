# The intended differences from the previous release. Empty this list after a release.
#
# `site`, `request` (optional) and `change` are regular expressions for the parts of a reported line:
#   FAIL site | request | change
# `corrects` states the wrong result of the previous release. If that result was safe and right, fix the code instead.
- site: ^cache-\w+ [\w-]+ htmx$
  request: ^anonymous
  change: '^fetched-for: visitor 1 -> anonymous$'
  corrects: The response to an htmx request was served to requests for the whole page.
- site: ^cache-\w+ (public-expired|no-lifetime) htmx$
  request: ^visitor 2$
  change: '^fetched-for: visitor 2 -> visitor 1$'
  corrects: The response to an htmx request had no key of its own, so it was fetched again instead of revalidated.
- site: ^golden cache-policy-merge$
  request: ^shop\.test:80/static
  change: '^(backend\.x-drop: me -> none|fetched-for: .* anonymous -> .* with credentials)$'
  corrects: A policy with an undefined cache was ignored, so a broader policy shared responses and kept a removed header.
