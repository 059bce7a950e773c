configuration:
  listeners:
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: a.test
          listeners:
            - Gateway/infra/a-good/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|a.test|a.test
        - hostname: b.test
          listeners:
            - Gateway/infra/b-missing/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|b.test|b.test
        - hostname: c.test
          listeners:
            - Gateway/infra/c-other-kind/http
          application:
            type: http
            virtualHosts: []
        - hostname: d.test
          listeners:
            - Gateway/infra/d-no-grant/http
          application:
            type: http
            virtualHosts: []
  virtualHosts:
    - key: tcp/[::]:80|a.test|a.test
      hostname: a.test
      routes:
        - HTTPRoute/infra/shop@Gateway/infra/a-good
    - key: tcp/[::]:80|b.test|b.test
      hostname: b.test
      routes:
        - HTTPRoute/infra/shop@Gateway/infra/b-missing
  routes:
    - key: HTTPRoute/infra/shop@Gateway/infra/a-good
      kind: HTTPRoute
      namespace: infra
      name: shop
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
              upstream: Service/infra/v1/443/as/Secret/infra/client
          timeouts: {}
    - key: HTTPRoute/infra/shop@Gateway/infra/b-missing
      kind: HTTPRoute
      namespace: infra
      name: shop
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
              upstream: Service/infra/v1/443
          timeouts: {}
  upstreams:
    - key: Service/infra/v1/443
      protocol: http
      endpoints: []
    - key: Service/infra/v1/443/as/Secret/infra/client
      protocol: http
      endpoints: []
  certificates:
    - key: Secret/infra/client
      chain: CERT names=client.test pair=1
      privateKey: redacted
statuses:
  - object: Gateway infra/a-good
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with Gateway infra/b-missing, Gateway infra/c-other-kind, Gateway infra/d-no-grant, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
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
  - object: Gateway infra/b-missing
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs False InvalidClientCertificateRef: spec.tls.backend.clientCertificateRef: Secret infra/ghost does not exist"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with Gateway infra/a-good, Gateway infra/c-other-kind, Gateway infra/d-no-grant, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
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
  - object: Gateway infra/c-other-kind
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - 'ResolvedRefs False InvalidClientCertificateRef: spec.tls.backend.clientCertificateRef: ConfigMap of group "" is not supported for certificates; use a core Secret'
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with Gateway infra/a-good, Gateway infra/b-missing, Gateway infra/d-no-grant, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: http
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
    attachedListenerSets: 0
  - object: Gateway infra/d-no-grant
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs False RefNotPermitted: spec.tls.backend.clientCertificateRef: no ReferenceGrant in namespace web permits Secret web/client"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with Gateway infra/a-good, Gateway infra/b-missing, Gateway infra/c-other-kind, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: http
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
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
  - object: HTTPRoute infra/shop
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: a-good
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: b-missing
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
events:
  - "Warning Gateway infra/b-missing InvalidCertificate: spec.tls.backend.clientCertificateRef: Secret infra/ghost does not exist"
  - 'Warning Gateway infra/c-other-kind InvalidCertificate: spec.tls.backend.clientCertificateRef: ConfigMap of group "" is not supported for certificates; use a core Secret'
  - "Warning Gateway infra/d-no-grant InvalidCertificate: spec.tls.backend.clientCertificateRef: no ReferenceGrant in namespace web permits Secret web/client"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
