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
            - Gateway/ns/edge/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|*
  virtualHosts:
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/ns/from-secret@Gateway/ns/edge
        - HTTPRoute/ns/web@Gateway/ns/edge
  routes:
    - key: HTTPRoute/ns/from-secret@Gateway/ns/edge
      kind: HTTPRoute
      namespace: ns
      name: from-secret
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /from-secret
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/from-secret/443
          timeouts: {}
    - key: HTTPRoute/ns/web@Gateway/ns/edge
      kind: HTTPRoute
      namespace: ns
      name: web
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
              upstream: Service/ns/web/443
          timeouts: {}
  upstreams:
    - key: Service/ns/from-secret/443
      protocol: http
      endpoints: []
      tls:
        serverName: web.test
        caBundle: CA of the issuer
        subjectAltNames: []
    - key: Service/ns/web/443
      protocol: http
      endpoints:
        - address: 10.0.0.1
          port: 8443
      tls:
        serverName: web.test
        caBundle: CA one
        subjectAltNames: []
statuses:
  - object: BackendTLSPolicy ns/from-secret
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: BackendTLSPolicy ns/web
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - 'ResolvedRefs False InvalidKind: spec.validation.caCertificateRefs[1]: Certificate of group "cert-manager.io" is not supported for CA certificates; use a core ConfigMap or Secret, or a ClusterTrustBundle'
  - object: Gateway ns/edge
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
        attachedRoutes: 2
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
  - object: HTTPRoute ns/from-secret
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute ns/web
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
events:
  - 'Warning BackendTLSPolicy ns/web InvalidKind: spec.validation.caCertificateRefs[1]: Certificate of group "cert-manager.io" is not supported for CA certificates; use a core ConfigMap or Secret, or a ClusterTrustBundle'
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
