configuration:
  listeners:
    - key: tcp/[::]:443
      address: "::"
      port: 443
      transport: tcp
      protocol: tls
      servers:
        - hostname: "*.pass.test"
          listeners:
            - Gateway/infra/edge/pass
          application:
            type: stream
            backends: []
        - hostname: a.pass.test
          listeners:
            - Gateway/infra/edge/pass
          application:
            type: stream
            route: TLSRoute/infra/older
            backends:
              - weight: 1
                filters: []
                upstream: Service/infra/v1/443/relay
        - hostname: b.pass.test
          listeners:
            - Gateway/infra/edge/pass
          application:
            type: stream
            route: TLSRoute/infra/newer
            backends:
              - weight: 1
                filters: []
                upstream: Service/infra/v1/443/relay
        - hostname: end.test
          listeners:
            - Gateway/infra/edge/end
          tls:
            certificates:
              - Secret/infra/cert
          application:
            type: stream
            route: TLSRoute/infra/terminated
            backends:
              - weight: 1
                filters: []
                upstream: Service/infra/v1/443/stream/as/Secret/infra/cert
        - hostname: web.test
          listeners:
            - Gateway/infra/edge/web
          tls:
            certificates:
              - Secret/infra/cert
          application:
            type: http
            virtualHosts:
              - tcp/[::]:443|web.test|web.test
    - key: tcp/[::]:8443
      address: "::"
      port: 8443
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/kinds
          application:
            type: stream
            backends: []
        - hostname: c.test
          listeners:
            - Gateway/infra/edge/kinds
          application:
            type: stream
            route: TLSRoute/infra/bad-backend
            backends:
              - weight: 1
                filters: []
                refusal:
                  status: 500
                  reason: 'spec.rules[0].backendRefs[0]: Widget of group "example.net" is not a supported backend; use a core Service or an XBackend'
  virtualHosts:
    - key: tcp/[::]:443|web.test|web.test
      hostname: web.test
      routes:
        - HTTPRoute/infra/web@Gateway/infra/edge
  routes:
    - key: HTTPRoute/infra/web@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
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
              upstream: Service/infra/v1/443/as/Secret/infra/cert
          timeouts: {}
  upstreams:
    - key: Service/infra/v1/443/as/Secret/infra/cert
      protocol: http
      endpoints: []
      tls:
        serverName: v1.test
        subjectAltNames: []
        clientCertificate: Secret/infra/cert
    - key: Service/infra/v1/443/relay
      protocol: stream
      endpoints: []
    - key: Service/infra/v1/443/stream/as/Secret/infra/cert
      protocol: stream
      endpoints: []
      tls:
        serverName: v1.test
        subjectAltNames: []
        clientCertificate: Secret/infra/cert
  certificates:
    - key: Secret/infra/cert
      chain: CERT names=end.test pair=1
      privateKey: redacted
statuses:
  - object: BackendTLSPolicy infra/v1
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
  - object: Gateway infra/edge
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs False ListenersNotResolved: Listeners kinds have unresolved references; see the listener conditions"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: pass
        supportedKinds: TLSRoute
        attachedRoutes: 2
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:443
      - name: end
        supportedKinds: TLSRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "OverlappingTLSConfig True OverlappingCertificates: The certificate shares end.test with other listeners on this port; misdirected requests get 421"
        sockets:
          - tcp/[::]:443
      - name: web
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "OverlappingTLSConfig True OverlappingCertificates: The certificate shares end.test with other listeners on this port; misdirected requests get 421"
        sockets:
          - tcp/[::]:443
      - name: kinds
        supportedKinds: TLSRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False InvalidRouteKinds: allowedRoutes.kinds: protocol TLS does not support TCPRoute"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:8443
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute infra/http-to-tls
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: pass
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NotAllowedByListeners: parentRefs: the protocol and allowedRoutes.kinds of listeners pass allow TLSRoutes, not HTTPRoutes"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute infra/web
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TLSRoute infra/bad-backend
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: kinds
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - 'ResolvedRefs False InvalidKind: spec.rules[0].backendRefs[0]: Widget of group "example.net" is not a supported backend; use a core Service or an XBackend'
  - object: TLSRoute infra/newer
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: pass
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TLSRoute infra/no-common-hostname
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: end
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NoMatchingListenerHostname: No hostname in spec.hostnames (x.test) matches a listener of the parent"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TLSRoute infra/older
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: pass
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TLSRoute infra/terminated
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: end
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
events:
  - "Warning Gateway infra/edge Rejected: Listener kinds: allowedRoutes.kinds: protocol TLS does not support TCPRoute"
  - "Warning Gateway infra/edge TLSSecret: Listener web: No certificate covers web.test, so clients will reject the connection"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute infra/http-to-tls Rejected: parentRefs: the protocol and allowedRoutes.kinds of listeners pass allow TLSRoutes, not HTTPRoutes"
  - 'Warning TLSRoute infra/bad-backend Rejected: spec.rules[0].backendRefs[0]: Widget of group "example.net" is not a supported backend; use a core Service or an XBackend'
  - "Warning TLSRoute infra/newer RouteConflict: The older TLSRoute infra/older receives all connections to a.pass.test on listener pass of Gateway infra/edge; this route receives none"
  - "Warning TLSRoute infra/no-common-hostname Rejected: No hostname in spec.hostnames (x.test) matches a listener of the parent"
