every stage of one policy:
  - cors
  - underscore-headers
  - error-pages/shop/route-0
  - snippets/shop/route-0
  - ip-acl/shop/route-0
  - header-acl/shop/route-0
  - rate-limit/shop/route-0/0 anonymous
  - body-limit/shop/route-0
  - authentication/shop/route-0
  - seal
  - rate-limit/shop/route-0/0 identified
  - waf/shop/route-0
  - request-copies/shop/route-0
  - filter/shop/one
  - fixed-answer/shop/route-0
  - rewriter/shop/route-0
  - snippet-proxy-headers
  - request-headers
every stage, with ExternalAuth: fails closed
a rewriter and a direct response, with ExternalAuth:
  - external-auth
  - fixed-answer/shop/route-1
  - rewriter/shop/route-0
  - request-headers
a snippet and a password in two policies:
  - authentication/shop/route-1
  - snippets/shop/route-0
  - seal
  - snippet-proxy-headers
a limit of the Gateway and a password of the route:
  - rate-limit/shop/gateway-0/0 anonymous
  - authentication/shop/route-0
  - seal
  - rate-limit/shop/gateway-0/0 identified
a filter that is attached twice:
  - filter/shop/one
  - filter/shop/two
a redirect before other filters:
  - cors
  - seal
  - ip-acl/shop/gateway-1
  - external-auth
  - request-headers
  - redirect
a mirror before other filters:
  - external-auth
  - request-headers
  - mirror
a header modifier before ExternalAuth:
  - request-headers
  - external-auth
a rewrite before ExternalAuth:
  - rate-limit/shop/route-0/0 anonymous
  - rewrite
  - external-auth
  - rate-limit/shop/route-0/0 identified
TricksterFilters among other filters: fails closed
a filter of the Gateway and built-in checks of the route:
  - ip-acl/shop/route-0
  - authentication/shop/route-1
  - seal
  - filter/shop/one
a filter of the Gateway and a snippet of the route: fails closed
a filter of the Gateway and a service of the route: fails closed
a filter of the Gateway and ExternalAuth: fails closed
every stage, Early:
  - underscore-headers
  - error-pages/shop/route-0
  - snippets/shop/route-0
  - ip-acl/shop/route-0
  - header-acl/shop/route-0
  - rate-limit/shop/route-0/0 anonymous
  - body-limit/shop/route-0
  - authentication/shop/route-0
  - seal
  - rate-limit/shop/route-0/0 identified
  - waf/shop/route-0
  - filter/shop/one
  - rewriter/shop/route-0
  - request-copies/shop/route-0
  - external-auth
  - rate-limit/shop/route-0/0 identified
  - filter/shop/two
  - fixed-answer/shop/route-0
  - snippet-proxy-headers
  - request-headers
every stage, Late:
  - underscore-headers
  - error-pages/shop/route-0
  - snippets/shop/route-0
  - ip-acl/shop/route-0
  - header-acl/shop/route-0
  - rate-limit/shop/route-0/0 anonymous
  - body-limit/shop/route-0
  - authentication/shop/route-0
  - seal
  - rate-limit/shop/route-0/0 identified
  - waf/shop/route-0
  - request-copies/shop/route-0
  - external-auth
  - rate-limit/shop/route-0/0 identified
  - filter/shop/one
  - filter/shop/two
  - fixed-answer/shop/route-0
  - rewriter/shop/route-0
  - snippet-proxy-headers
  - request-headers
an Early filter of the Gateway and a service of the route:
  - filter/shop/one
  - ip-acl/shop/route-0
  - authentication/shop/route-1
  - seal
a Late filter of the Gateway and a snippet of the route:
  - snippets/shop/route-0
  - filter/shop/one
  - snippet-proxy-headers
a snippet of the Gateway and a password of the route:
  - authentication/shop/route-0
  - snippets/shop/gateway-0
  - seal
  - snippet-proxy-headers
a snippet of the Gateway and a service of the route:
  - snippets/shop/gateway-0
  - authentication/shop/gateway-0
  - authentication/shop/route-0
  - seal
  - snippet-proxy-headers
a limit of the Gateway and a snippet of the route:
  - rate-limit/shop/gateway-0/0 anonymous
  - authentication/shop/gateway-1
  - rate-limit/shop/gateway-0/0 identified
  - snippets/shop/route-0
  - seal
  - snippet-proxy-headers
