configuration:
  listeners:
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/ingress:/edge/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|*
  virtualHosts:
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/shop/ingress:site@Gateway/ingress:/edge
  routes:
    - key: HTTPRoute/shop/ingress:site@Gateway/ingress:/edge
      kind: HTTPRoute
      namespace: shop
      name: ingress:site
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
              upstream: Service/shop/app/443
              retryBudget:
                service: Service/shop/app
                percent: 10
                intervalMs: 10000
                minRetriesPerSecond: 10
          timeouts: {}
  upstreams:
    - key: Service/shop/app/443
      protocol: http
      endpoints: []
      tls:
        serverName: app.example.com
        subjectAltNames: []
statuses:
  - object: BackendTLSPolicy shop/app
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: networking.k8s.io
          kind: IngressClass
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: Ingress shop/site
    generation: 1
    shape: ingress
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    conditions:
      - "Accepted True Accepted: The route is accepted"
      - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: XBackendTrafficPolicy shop/app
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: networking.k8s.io
          kind: IngressClass
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
events: []
