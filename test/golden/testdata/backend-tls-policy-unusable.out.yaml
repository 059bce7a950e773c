configuration:
  listeners:
    - key: tcp/[::]:443
      address: "::"
      port: 443
      transport: tcp
      protocol: tls
      servers:
        - hostname: ended.test
          listeners:
            - Gateway/infra/edge/ended
          tls:
            certificates:
              - Secret/infra/cert
          application:
            type: stream
            route: TLSRoute/infra/ended
            backends:
              - weight: 1
                filters: []
                upstream: Service/infra/apps/82/stream
              - weight: 1
                filters: []
                upstream: Service/infra/apps/83/stream
        - hostname: through.test
          listeners:
            - Gateway/infra/edge/through
          application:
            type: stream
            route: TLSRoute/infra/through
            backends:
              - weight: 1
                filters: []
                upstream: Service/infra/apps/81/relay
    - key: tcp/[::]:5432
      address: "::"
      port: 5432
      transport: tcp
      protocol: tcp
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/tcp
          application:
            type: stream
            route: TCPRoute/infra/tcp
            backends:
              - weight: 1
                filters: []
                upstream: Service/infra/apps/83/relay
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|bad.test
              - tcp/[::]:80|*|good.test
              - tcp/[::]:80|*|rpc.test
  virtualHosts:
    - key: tcp/[::]:80|*|bad.test
      hostname: bad.test
      routes:
        - HTTPRoute/infra/bad@Gateway/infra/edge
    - key: tcp/[::]:80|*|good.test
      hostname: good.test
      routes:
        - HTTPRoute/infra/good@Gateway/infra/edge
    - key: tcp/[::]:80|*|rpc.test
      hostname: rpc.test
      routes:
        - GRPCRoute/infra/rpc@Gateway/infra/edge
  routes:
    - key: GRPCRoute/infra/rpc@Gateway/infra/edge
      kind: GRPCRoute
      namespace: infra
      name: rpc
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
              upstream: Service/infra/apps/81/h2c
          timeouts: {}
    - key: HTTPRoute/infra/bad@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: bad
      createdAt: 0
      rules:
        - index: 0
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
              upstream: Service/infra/apps/81
          timeouts: {}
        - index: 1
          matches:
            - path:
                type: prefix
                value: /no-policy
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/apps/82
          timeouts: {}
        - index: 2
          matches:
            - path:
                type: prefix
                value: /odd
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/apps/83
          timeouts: {}
        - index: 3
          matches:
            - path:
                type: prefix
                value: /mirror
              headers: []
              queryParams: []
          filters:
            - type: mirror
              upstream: Service/infra/apps/82
              numerator: 100
              denominator: 100
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/apps/80
          timeouts: {}
    - key: HTTPRoute/infra/good@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: good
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
              upstream: Service/infra/apps/80
          timeouts: {}
  upstreams:
    - key: Service/infra/apps/80
      protocol: http
      endpoints: []
      tls:
        serverName: apps.test
        caBundle: CA one
        subjectAltNames: []
    - key: Service/infra/apps/81
      protocol: http
      endpoints: []
      refusal:
        status: 500
        reason: "Service infra/apps port 81: BackendTLSPolicy infra/no-ca: spec.validation.caCertificateRefs[0]: ConfigMap infra/ghost does not exist"
    - key: Service/infra/apps/81/h2c
      protocol: h2c
      endpoints: []
      refusal:
        status: 500
        reason: "Service infra/apps port 81: BackendTLSPolicy infra/no-ca: spec.validation.caCertificateRefs[0]: ConfigMap infra/ghost does not exist"
    - key: Service/infra/apps/81/relay
      protocol: stream
      endpoints: []
    - key: Service/infra/apps/82
      protocol: http
      endpoints: []
      refusal:
        status: 500
        reason: 'Service infra/apps port 82: appProtocol "https" requires a BackendTLSPolicy for the Service'
    - key: Service/infra/apps/82/stream
      protocol: stream
      endpoints: []
      refusal:
        status: 500
        reason: 'Service infra/apps port 82: appProtocol "https" requires a BackendTLSPolicy for the Service'
    - key: Service/infra/apps/83
      protocol: http
      endpoints: []
      refusal:
        status: 500
        reason: 'Service infra/apps port 83: appProtocol "redis" is not supported'
    - key: Service/infra/apps/83/relay
      protocol: stream
      endpoints: []
    - key: Service/infra/apps/83/stream
      protocol: stream
      endpoints: []
  certificates:
    - key: Secret/infra/cert
      chain: CERT names=a.test pair=1
      privateKey: redacted
statuses:
  - object: BackendTLSPolicy infra/good
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: BackendTLSPolicy infra/no-ca
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NoValidCACertificate: spec.validation.caCertificateRefs[0]: ConfigMap infra/ghost does not exist"
          - "ResolvedRefs False InvalidCACertificateRef: spec.validation.caCertificateRefs[0]: ConfigMap infra/ghost does not exist"
  - object: GRPCRoute infra/rpc
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: http
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs False UnsupportedProtocol: spec.rules[0].backendRefs[0]: Service infra/apps port 81: BackendTLSPolicy infra/no-ca: spec.validation.caCertificateRefs[0]: ConfigMap infra/ghost does not exist"
  - object: Gateway infra/edge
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
        attachedRoutes: 3
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: through
        supportedKinds: TLSRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:443
      - name: ended
        supportedKinds: TLSRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:443
      - name: tcp
        supportedKinds: TCPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:5432
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute infra/bad
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: http
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - 'ResolvedRefs False UnsupportedProtocol: spec.rules[0].backendRefs[0]: Service infra/apps port 81: BackendTLSPolicy infra/no-ca: spec.validation.caCertificateRefs[0]: ConfigMap infra/ghost does not exist; spec.rules[1].backendRefs[0]: Service infra/apps port 82: appProtocol "https" requires a BackendTLSPolicy for the Service; spec.rules[2].backendRefs[0]: Service infra/apps port 83: appProtocol "redis" is not supported; spec.rules[3].filters[0].backendRef: Service infra/apps port 82: appProtocol "https" requires a BackendTLSPolicy for the Service'
  - object: HTTPRoute infra/good
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: http
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TCPRoute infra/tcp
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: tcp
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TLSRoute infra/ended
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: ended
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - 'ResolvedRefs False UnsupportedProtocol: spec.rules[0].backendRefs[0]: Service infra/apps port 82: appProtocol "https" requires a BackendTLSPolicy for the Service'
  - object: TLSRoute infra/through
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: through
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
events:
  - "Warning BackendTLSPolicy infra/no-ca NoValidCACertificate: spec.validation.caCertificateRefs[0]: ConfigMap infra/ghost does not exist"
  - "Warning GRPCRoute infra/rpc Rejected: spec.rules[0].backendRefs[0]: Service infra/apps port 81: BackendTLSPolicy infra/no-ca: spec.validation.caCertificateRefs[0]: ConfigMap infra/ghost does not exist"
  - "Warning Gateway infra/edge TLSSecret: Listener ended: No certificate covers ended.test, so clients will reject the connection"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - 'Warning HTTPRoute infra/bad Rejected: spec.rules[0].backendRefs[0]: Service infra/apps port 81: BackendTLSPolicy infra/no-ca: spec.validation.caCertificateRefs[0]: ConfigMap infra/ghost does not exist; spec.rules[1].backendRefs[0]: Service infra/apps port 82: appProtocol "https" requires a BackendTLSPolicy for the Service; spec.rules[2].backendRefs[0]: Service infra/apps port 83: appProtocol "redis" is not supported; spec.rules[3].filters[0].backendRef: Service infra/apps port 82: appProtocol "https" requires a BackendTLSPolicy for the Service'
  - 'Warning TLSRoute infra/ended Rejected: spec.rules[0].backendRefs[0]: Service infra/apps port 82: appProtocol "https" requires a BackendTLSPolicy for the Service'
