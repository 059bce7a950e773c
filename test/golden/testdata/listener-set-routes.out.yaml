configuration:
  listeners:
    - key: tcp/[::]:443
      address: "::"
      port: 443
      transport: tcp
      protocol: tls
      servers:
        - hostname: lent.test
          listeners:
            - ListenerSet/team/set/lent
          tls:
            certificates:
              - Secret/lender/cert
          application:
            type: http
            virtualHosts:
              - tcp/[::]:443|lent.test|lent.test
        - hostname: set.test
          listeners:
            - ListenerSet/team/set/tls
          tls:
            certificates:
              - Secret/team/cert
          application:
            type: http
            virtualHosts:
              - tcp/[::]:443|set.test|set.test
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: gateway.test
          listeners:
            - Gateway/infra/edge/http
          application:
            type: http
            virtualHosts: []
        - hostname: set.test
          listeners:
            - ListenerSet/team/set/own
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|set.test|set.test
  virtualHosts:
    - key: tcp/[::]:443|lent.test|lent.test
      hostname: lent.test
      routes:
        - HTTPRoute/team/to-the-set@Gateway/infra/edge
    - key: tcp/[::]:443|set.test|set.test
      hostname: set.test
      routes:
        - HTTPRoute/team/to-the-set@Gateway/infra/edge
    - key: tcp/[::]:80|set.test|set.test
      hostname: set.test
      routes:
        - HTTPRoute/team/to-both@Gateway/infra/edge
        - HTTPRoute/team/to-the-set@Gateway/infra/edge
  routes:
    - key: HTTPRoute/team/to-both@Gateway/infra/edge
      kind: HTTPRoute
      namespace: team
      name: to-both
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /both
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
    - key: HTTPRoute/team/to-the-set@Gateway/infra/edge
      kind: HTTPRoute
      namespace: team
      name: to-the-set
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
          backends: []
          timeouts: {}
  certificates:
    - key: Secret/lender/cert
      chain: CERT names=lent.test pair=1
      privateKey: redacted
    - key: Secret/team/cert
      chain: CERT names=set.test pair=1
      privateKey: redacted
statuses:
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
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
    attachedListenerSets: 1
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute infra/section-of-the-set
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: own
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NoMatchingParent: parentRefs: Gateway edge has no listener with name own"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute team/to-both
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
          - "Accepted False NotAllowedByListeners: parentRefs: listeners http do not allow HTTPRoutes from namespace team; change their allowedRoutes.namespaces"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
      - parentRef:
          group: gateway.networking.k8s.io
          kind: ListenerSet
          namespace: team
          name: set
          sectionName: own
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: HTTPRoute team/to-the-set
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: ListenerSet
          namespace: team
          name: set
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: ListenerSet team/set
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted True Accepted: The ListenerSet is accepted"
      - "Programmed True Programmed: The ListenerSet is programmed"
    listeners:
      - name: own
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 2
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
      - name: tls
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:443
      - name: lent
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:443
      - name: not-lent
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False RefNotPermitted: tls.certificateRefs: no ReferenceGrant in namespace infra permits Secret infra/cert"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
  - object: ListenerSet team/unresolved
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted False ListenersNotValid: The ListenerSet has no valid listener; see the listener conditions"
      - "Programmed False ListenersNotValid: The ListenerSet has no valid listener; see the listener conditions"
    listeners:
      - name: https
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs False RefNotPermitted: tls.certificateRefs: no ReferenceGrant in namespace infra permits Secret infra/cert"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute infra/section-of-the-set Rejected: parentRefs: Gateway edge has no listener with name own"
  - "Warning HTTPRoute team/to-both Rejected: parentRefs: listeners http do not allow HTTPRoutes from namespace team; change their allowedRoutes.namespaces"
  - "Warning ListenerSet team/set InvalidCertificate: Listener not-lent: tls.certificateRefs: no ReferenceGrant in namespace infra permits Secret infra/cert"
  - "Warning ListenerSet team/unresolved InvalidCertificate: Listener https: tls.certificateRefs: no ReferenceGrant in namespace infra permits Secret infra/cert"
  - "Warning ListenerSet team/unresolved Rejected: The ListenerSet has no valid listener; see the listener conditions"
