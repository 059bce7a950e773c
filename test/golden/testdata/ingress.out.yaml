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
            - ListenerSet/shop/ingress:trickster/shop.test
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
            - Gateway/ingress:/trickster/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|*
              - tcp/[::]:80|*|*.shop.test
              - tcp/[::]:80|*|bucket.test
              - tcp/[::]:80|*|shop.test
  virtualHosts:
    - key: tcp/[::]:443|shop.test|shop.test
      hostname: shop.test
      routes:
        - HTTPRoute/shop/ingress:web@Gateway/ingress:/trickster
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/shop/ingress:fallback@Gateway/ingress:/trickster
    - key: tcp/[::]:80|*|*.shop.test
      hostname: "*.shop.test"
      routes:
        - HTTPRoute/shop/ingress:web:1@Gateway/ingress:/trickster
    - key: tcp/[::]:80|*|bucket.test
      hostname: bucket.test
      routes:
        - HTTPRoute/shop/ingress:web:2@Gateway/ingress:/trickster
    - key: tcp/[::]:80|*|shop.test
      hostname: shop.test
      routes:
        - HTTPRoute/shop/ingress:web@Gateway/ingress:/trickster
  routes:
    - key: HTTPRoute/shop/ingress:fallback@Gateway/ingress:/trickster
      kind: HTTPRoute
      namespace: shop
      name: ingress:fallback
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
    - key: HTTPRoute/shop/ingress:web:1@Gateway/ingress:/trickster
      kind: HTTPRoute
      namespace: shop
      name: ingress:web:1
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: ""
              headers:
                - name: host
                  type: regex
                  value: "[^.]+\\.shop\\.test(:[0-9]+)?"
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              refusal:
                status: 500
                reason: "spec.rules[0].backendRefs[0]: Service shop/missing does not exist"
              unresolved: Service/shop/missing/80
          timeouts: {}
    - key: HTTPRoute/shop/ingress:web:2@Gateway/ingress:/trickster
      kind: HTTPRoute
      namespace: shop
      name: ingress:web:2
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
              refusal:
                status: 500
                reason: 'spec.rules[0].backendRefs[0]: Bucket of group "k8s.example.com" is not a supported backend; use a core Service or an XBackend'
              unresolved: Bucket/shop/icons
          timeouts: {}
    - key: HTTPRoute/shop/ingress:web@Gateway/ingress:/trickster
      kind: HTTPRoute
      namespace: shop
      name: ingress:web
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: exact
                value: /exact
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/shop/web/80
          timeouts: {}
        - index: 1
          matches:
            - path:
                type: prefix
                value: /admin
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/shop/web/8080
          timeouts: {}
        - index: 2
          matches:
            - path:
                type: prefix
                value: /left
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/shop/web/80
          timeouts: {}
  upstreams:
    - key: Service/shop/web/80
      protocol: http
      endpoints: []
    - key: Service/shop/web/8080
      protocol: http
      endpoints: []
  certificates:
    - key: Secret/shop/shop-cert
      chain: CERT names=shop.test pair=1
      privateKey: redacted
statuses:
  - object: Ingress shop/fallback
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
      - "ResolvedRefs False BackendNotFound: spec.rules[1].http.paths[0].backend: Service shop/missing does not exist"
  - object: Ingress z/thief
    generation: 1
    shape: ingress
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    conditions:
      - "Accepted False HostnameConflict: Hostname shop.test belongs to routes in namespace shop"
      - "ResolvedRefs False BackendNotFound: spec.rules[0].http.paths[0].backend: Service z/web does not exist"
events:
  - "Warning Ingress shop/web InvalidCertificate: Listener *.shop.test: tls.certificateRefs: Secret shop/gone does not exist"
  - 'Warning Ingress shop/web Rejected: spec.rules[2].http.paths[0].backend: Bucket of group "k8s.example.com" is not a supported backend; use a core Service or an XBackend'
  - "Warning Ingress shop/web ServiceNotFound: spec.rules[1].http.paths[0].backend: Service shop/missing does not exist"
  - "Warning Ingress z/thief HostnameConflict: Hostname shop.test belongs to routes in namespace shop"
  - "Warning Ingress z/thief ServiceNotFound: spec.rules[0].http.paths[0].backend: Service z/web does not exist"
