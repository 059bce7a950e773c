configuration:
  listeners:
    - key: tcp/[::]:443
      address: "::"
      port: 443
      transport: tcp
      protocol: tls
      servers:
        - hostname: shop.test
          listeners:
            - ListenerSet/shop/ingress:nginx/shop.test
          tls:
            certificates:
              - Secret/shop/shop-cert
          ingress: any-handshake
          application:
            type: http
            virtualHosts:
              - tcp/[::]:443|shop.test|shop.test
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/ingress:/nginx/http
            - Gateway/ingress:/trickster/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|closed.test
              - tcp/[::]:80|*|open.test
              - tcp/[::]:80|*|rewritten.test
              - tcp/[::]:80|*|shop.test
  virtualHosts:
    - key: tcp/[::]:443|shop.test|shop.test
      hostname: shop.test
      routes:
        - HTTPRoute/shop/ingress:web@Gateway/ingress:/nginx
    - key: tcp/[::]:80|*|closed.test
      hostname: closed.test
      routes:
        - HTTPRoute/shop/ingress:closed@Gateway/ingress:/nginx
    - key: tcp/[::]:80|*|open.test
      hostname: open.test
      routes:
        - HTTPRoute/shop/ingress:not-of-nginx@Gateway/ingress:/trickster
    - key: tcp/[::]:80|*|rewritten.test
      hostname: rewritten.test
      routes:
        - HTTPRoute/shop/ingress:rewritten@Gateway/ingress:/nginx
    - key: tcp/[::]:80|*|shop.test
      hostname: shop.test
      routes:
        - HTTPRoute/shop/ingress:web:redirect@Gateway/ingress:/nginx
  routes:
    - key: HTTPRoute/shop/ingress:closed@Gateway/ingress:/nginx
      kind: HTTPRoute
      namespace: shop
      name: ingress:closed
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/shop/web/80
          timeouts:
            sendMs: 60000
          retry:
            attempts: 2
            codes: []
          matchesDecodedPath: true
          accessControls:
            - underscore-headers
            - ip-acl/shop/ingress:closed
            - rewriter/ingress:/nginx
    - key: HTTPRoute/shop/ingress:not-of-nginx@Gateway/ingress:/trickster
      kind: HTTPRoute
      namespace: shop
      name: ingress:not-of-nginx
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/shop/web/80
          timeouts: {}
          accessControls:
            - ip-acl/shop/ingress:not-of-nginx
    - key: HTTPRoute/shop/ingress:rewritten@Gateway/ingress:/nginx
      kind: HTTPRoute
      namespace: shop
      name: ingress:rewritten
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: regex
                value: (?i:/api/(.*)).*?
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/shop/web/80
          timeouts:
            sendMs: 60000
          retry:
            attempts: 2
            codes: []
          matchesDecodedPath: true
          accessControls:
            - underscore-headers
            - snippets/shop/ingress:rewritten
            - body-limit/shop/ingress:rewritten
            - rewriter/ingress:/nginx
            - rewrite-target/shop/ingress:rewritten
            - snippet-proxy-headers
        - index: 1
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              refusal:
                status: 404
                reason: no path matches
          skipsHealthz: true
          timeouts: {}
          matchesDecodedPath: true
          accessControls:
            - underscore-headers
            - snippets/shop/ingress:rewritten
            - body-limit/shop/ingress:rewritten
            - rewriter/ingress:/nginx
            - rewrite-target/shop/ingress:rewritten
            - snippet-proxy-headers
        - index: 2
          matches:
            - path:
                type: exact
                value: /
              headers: []
              queryParams: []
          filters:
            - type: redirect
              path:
                type: full
                value: /api/start?
              status: 302
              keepsAuthority: true
          backends: []
          timeouts:
            sendMs: 60000
          retry:
            attempts: 2
            codes: []
          matchesDecodedPath: true
          accessControls:
            - underscore-headers
            - snippets/shop/ingress:rewritten
            - body-limit/shop/ingress:rewritten
            - rewriter/ingress:/nginx
            - rewrite-target/shop/ingress:rewritten
            - snippet-proxy-headers
    - key: HTTPRoute/shop/ingress:web:redirect@Gateway/ingress:/nginx
      kind: HTTPRoute
      namespace: shop
      name: ingress:web:redirect
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
          filters:
            - type: redirect
              scheme: https
              status: 308
          backends: []
          timeouts:
            sendMs: 60000
          retry:
            attempts: 2
            codes: []
          matchesDecodedPath: true
          accessControls:
            - underscore-headers
            - snippets/shop/ingress:web/redirect
            - ip-acl/shop/ingress:web
            - body-limit/shop/ingress:web
            - snippet-proxy-headers
    - key: HTTPRoute/shop/ingress:web@Gateway/ingress:/nginx
      kind: HTTPRoute
      namespace: shop
      name: ingress:web
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: ""
              headers: []
              queryParams: []
          filters:
            - type: response-headers
              set:
                - name: Strict-Transport-Security
                  value: max-age=31536000; includeSubDomains
              add: []
              remove: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/shop/web/80
          timeouts:
            sendMs: 60000
          retry:
            attempts: 2
            codes: []
          matchesDecodedPath: true
          accessControls:
            - underscore-headers
            - snippets/shop/ingress:web
            - ip-acl/shop/ingress:web
            - body-limit/shop/ingress:web
            - rewriter/ingress:/nginx
            - snippet-proxy-headers
  upstreams:
    - key: Service/shop/web/80
      protocol: http
      endpoints: []
  certificates:
    - key: Secret/shop/shop-cert
      chain: CERT names=shop.test pair=1
      privateKey: redacted
  accessControls:
    - key: body-limit/shop/ingress:rewritten
      type: body-limit
      maxBytes: 1048576
      setting: proxy-body-size
    - key: body-limit/shop/ingress:web
      type: body-limit
      maxBytes: 1048576
      setting: proxy-body-size
    - key: ip-acl/shop/ingress:closed
      type: ip-acl
      allow: []
      deny: []
      match: longest
      default: deny
      source: client_ip
      action: reject
      status: 503
      closedBy: annotation nginx.ingress.kubernetes.io/whitelist-source-range
    - key: ip-acl/shop/ingress:not-of-nginx
      type: ip-acl
      allow: []
      deny: []
      match: longest
      default: deny
      source: client_ip
      action: reject
      status: 503
      closedBy: annotation nginx.ingress.kubernetes.io/whitelist-source-range
    - key: ip-acl/shop/ingress:web
      type: ip-acl
      allow:
        - 10.0.0.0/8
        - 192.0.2.7
      deny:
        - 10.6.6.0/24
      match: ordered
      default: deny
      source: client_ip
      action: reject
      status: 403
    - key: rewrite-target/shop/ingress:rewritten
      type: rewrite-target
      snippets: snippets/shop/ingress:rewritten
    - key: rewriter/ingress:/nginx
      type: rewriter
      instructions:
        - - header
          - expand
          - X-Real-IP
          - ${client_ip}
        - - header
          - expand
          - X-Request-ID
          - ${request_id}
        - - header
          - expand
          - X-Forwarded-Port
          - ${port}
        - - header
          - expand
          - X-Forwarded-Scheme
          - ${scheme}
        - - header
          - expand
          - X-Scheme
          - ${scheme}
        - - header
          - delete
          - Proxy
    - key: snippet-proxy-headers
      type: snippet-proxy-headers
    - key: snippets/shop/ingress:rewritten
      type: snippets
      program:
        maps: []
        servers:
          - hostnames: []
            routed: []
        route:
          statements:
            - type: if
              condition:
                variable: request_method
                isNegated: false
                test: equals
                value:
                  - TRACE
              statements:
                - type: return
                  status: 405
            - type: set
              variable: nginx_strict_rewrites
              value:
                - "1"
            - type: set
              variable: nginx_rewrite_target
              value:
                - "1"
            - type: rewrite
              pattern: (?i)^/api/(.*)
              path:
                - /
                - variable: "1"
              keepsQuery: true
              flag: break
          locations: []
          isProxied: true
      keepsPath: false
    - key: snippets/shop/ingress:web
      type: snippets
      program:
        maps: []
        servers:
          - hostnames: []
            routed: []
        route:
          statements:
            - type: if
              condition:
                variable: request_method
                isNegated: false
                test: equals
                value:
                  - TRACE
              statements:
                - type: return
                  status: 405
          locations: []
          isProxied: true
      keepsPath: false
    - key: snippets/shop/ingress:web/redirect
      type: snippets
      program:
        maps: []
        servers:
          - hostnames: []
            routed: []
        route:
          statements:
            - type: if
              condition:
                variable: request_method
                isNegated: false
                test: equals
                value:
                  - TRACE
              statements:
                - type: return
                  status: 405
          locations: []
          isProxied: true
      keepsPath: true
    - key: underscore-headers
      type: underscore-headers
statuses:
  - object: Ingress shop/closed
    generation: 1
    shape: ingress
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    conditions:
      - "Accepted True Accepted: The route is accepted"
      - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: Ingress shop/not-of-nginx
    generation: 1
    shape: ingress
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    conditions:
      - "Accepted True Accepted: The route is accepted"
      - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: Ingress shop/rewritten
    generation: 1
    shape: ingress
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    conditions:
      - "Accepted True Accepted: The route is accepted"
      - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: Ingress shop/web
    generation: 1
    shape: ingress
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    conditions:
      - "Accepted True Accepted: The route is accepted"
      - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
events:
  - 'Warning Ingress shop/closed InvalidAnnotation: metadata.annotations["nginx.ingress.kubernetes.io/modsecurity-snippet"] cannot be applied: line 1: a file cannot be included: put its rules into the snippet, or into wafs in the configuration file. Requests get 503 until this is fixed'
  - 'Warning Ingress shop/closed InvalidAnnotation: metadata.annotations["nginx.ingress.kubernetes.io/no-such-thing"] is not an annotation that the gateway knows: check its spelling, or remove it'
  - 'Warning Ingress shop/closed InvalidAnnotation: metadata.annotations["nginx.ingress.kubernetes.io/whitelist-source-range"] "10.0.0.0/33" is not an IP address or CIDR. Requests get 503 until this is fixed'
  - 'Warning Ingress shop/not-of-nginx UnsupportedAnnotation: metadata.annotations["nginx.ingress.kubernetes.io/whitelist-source-range"] is ignored because the class is not one of ingress-nginx: set kubernetes.ingress.nginx_annotations: true to apply it. Requests get 503 until this is fixed'
