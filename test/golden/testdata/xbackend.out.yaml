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
            - Gateway/shop/edge/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|*
  virtualHosts:
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/shop/shop@Gateway/shop/edge
  routes:
    - key: HTTPRoute/shop/shop@Gateway/shop/edge
      kind: HTTPRoute
      namespace: shop
      name: shop
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /external
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: XBackend/shop/external/h2c
          timeouts: {}
        - index: 1
          matches:
            - path:
                type: prefix
                value: /pods
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: XBackend/shop/pods
          timeouts: {}
          sessionPersistence:
            type: cookie
            name: basket
            lifetime: session
            cookie:
              path: /
          sessionIdentity:
            id: 1b748rk
        - index: 2
          matches:
            - path:
                type: prefix
                value: /former
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: XBackend/shop/former
          timeouts: {}
        - index: 3
          matches:
            - path:
                type: prefix
                value: /in-cluster
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: XBackend/shop/in-cluster
          timeouts: {}
        - index: 4
          matches:
            - path:
                type: prefix
                value: /no-ca
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: XBackend/shop/no-ca
          timeouts: {}
        - index: 5
          matches:
            - path:
                type: prefix
                value: /foreign
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              refusal:
                status: 500
                reason: "spec.rules[5].backendRefs[0]: XBackend bank/foreign is not in namespace shop"
              unresolved: XBackend/bank/foreign
          timeouts: {}
  upstreams:
    - key: XBackend/shop/external/h2c
      protocol: h2c
      endpoints:
        - address: api.example.com
          port: 443
          referrer:
            kind: XBackend
            namespace: shop
      tls:
        serverName: api.example.com
        caBundle: CA partners
        subjectAltNames: []
        clientCertificate: Secret/shop/client
    - key: XBackend/shop/former
      protocol: http
      endpoints:
        - address: old.example.com
          port: 80
          referrer:
            kind: XBackend
            namespace: shop
    - key: XBackend/shop/in-cluster
      protocol: http
      endpoints: []
      refusal:
        status: 500
        reason: "XBackend shop/in-cluster: spec.externalHostname.hostname: internal.bank.svc is a name within the cluster; use a Service as the backend"
    - key: XBackend/shop/no-ca
      protocol: http
      endpoints: []
      refusal:
        status: 500
        reason: "XBackend shop/no-ca: spec.tls.validation.caCertificateRefs[0]: ClusterTrustBundle gone does not exist"
    - key: XBackend/shop/pods
      protocol: http
      endpoints: []
  certificates:
    - key: Secret/shop/client
      chain: CERT names=a.test pair=1
      privateKey: redacted
statuses:
  - object: Gateway shop/edge
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: http
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute shop/shop
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs False UnsupportedProtocol: spec.rules[3].backendRefs[0]: XBackend shop/in-cluster: spec.externalHostname.hostname: internal.bank.svc is a name within the cluster; use a Service as the backend; spec.rules[4].backendRefs[0]: XBackend shop/no-ca: spec.tls.validation.caCertificateRefs[0]: ClusterTrustBundle gone does not exist; spec.rules[5].backendRefs[0]: XBackend bank/foreign is not in namespace shop"
  - object: XBackend bank/foreign
    generation: 1
    shape: policy
    ancestors: []
  - object: XBackend shop/external
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The backend is accepted"
  - object: XBackend shop/former
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The backend is accepted"
  - object: XBackend shop/in-cluster
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: spec.externalHostname.hostname: internal.bank.svc is a name within the cluster; use a Service as the backend"
  - object: XBackend shop/no-ca
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: spec.tls.validation.caCertificateRefs[0]: ClusterTrustBundle gone does not exist"
  - object: XBackend shop/pods
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The backend is accepted"
infrastructure:
  - backend:
      kind: XBackend
      namespace: shop
      name: pods
      uid: ""
    service: xbackend-17e6m62kub
    portName: backend
    port: 8080
    selector:
      app: shop
    exists: false
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute shop/shop Rejected: spec.rules[3].backendRefs[0]: XBackend shop/in-cluster: spec.externalHostname.hostname: internal.bank.svc is a name within the cluster; use a Service as the backend; spec.rules[4].backendRefs[0]: XBackend shop/no-ca: spec.tls.validation.caCertificateRefs[0]: ClusterTrustBundle gone does not exist; spec.rules[5].backendRefs[0]: XBackend bank/foreign is not in namespace shop"
  - "Warning XBackend shop/in-cluster Invalid: spec.externalHostname.hostname: internal.bank.svc is a name within the cluster; use a Service as the backend"
  - "Warning XBackend shop/no-ca Invalid: spec.tls.validation.caCertificateRefs[0]: ClusterTrustBundle gone does not exist"
