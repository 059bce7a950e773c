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
            - Gateway/infra/edge/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|a.test
              - tcp/[::]:80|*|b.test
              - tcp/[::]:80|*|c.test
    - key: tcp/[::]:8080
      address: "::"
      port: 8080
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/friends
          application:
            type: http
            virtualHosts: []
  virtualHosts:
    - key: tcp/[::]:80|*|a.test
      hostname: a.test
      routes:
        - HTTPRoute/infra/some@Gateway/infra/edge
    - key: tcp/[::]:80|*|b.test
      hostname: b.test
      routes:
        - HTTPRoute/infra/all@Gateway/infra/edge
    - key: tcp/[::]:80|*|c.test
      hostname: c.test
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
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 0: matches[0].method.type: "Prefix" is not supported'
        - index: 1
          matches:
            - path:
                type: prefix
                value: /com.example.Good
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 1: matches[0].headers[a].type: "Present" is not supported'
        - index: 2
          matches:
            - path:
                type: prefix
                value: /com.example.Filter
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 2: filters: type "Transcode" is not supported'
        - index: 3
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
              upstream: Service/infra/v1/80/h2c
          timeouts: {}
    - key: HTTPRoute/infra/all@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: all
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
          refusal:
            status: 500
            reason: 'Dropped Rule 0: filters: type "Captcha" is not supported'
    - key: HTTPRoute/infra/some@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: some
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /good
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/infra/v1/80
          timeouts: {}
        - index: 1
          matches:
            - path:
                type: prefix
                value: /method
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 1: matches[0].method: "QUERY" is not supported'
        - index: 2
          matches:
            - path:
                type: prefix
                value: ""
              method: POST
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 2: matches[0].path.type: "Glob" is not supported'
        - index: 3
          matches:
            - path:
                type: prefix
                value: /header
              headers:
                - name: x-b
                  type: exact
                  value: b
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 3: matches[0].headers[X-A].type: "Present" is not supported'
        - index: 4
          matches:
            - path:
                type: prefix
                value: /query
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 4: matches[0].queryParams[q].type: "Present" is not supported'
        - index: 5
          matches:
            - path:
                type: prefix
                value: /filter
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 5: filters: type "Captcha" is not supported'
        - index: 6
          matches:
            - path:
                type: prefix
                value: /backend-filter
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 6: backendRefs[0].filters: type "Captcha" is not supported'
        - index: 7
          matches:
            - path:
                type: prefix
                value: /redirect-scheme
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 7: filters: RequestRedirect: "gopher" is not supported'
        - index: 8
          matches:
            - path:
                type: prefix
                value: /redirect-status
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 8: filters: RequestRedirect: "309" is not supported'
        - index: 9
          matches:
            - path:
                type: prefix
                value: /rewrite-path
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 9: filters: URLRewrite: "ReplaceSuffix" is not supported'
        - index: 10
          matches:
            - path:
                type: prefix
                value: /cors-method
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 10: filters: CORS: "QUERY" is not supported'
        - index: 11
          matches:
            - path:
                type: prefix
                value: /authorization
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 11: filters: ExternalAuth: "SOAP" is not supported'
        - index: 12
          matches:
            - path:
                type: prefix
                value: /session
              headers: []
              queryParams: []
          filters: []
          backends: []
          timeouts: {}
          refusal:
            status: 500
            reason: 'Dropped Rule 12: sessionPersistence: "Fingerprint" is not supported'
  upstreams:
    - key: Service/infra/v1/80
      protocol: http
      endpoints: []
      refusal:
        status: 500
        reason: 'Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported'
    - key: Service/infra/v1/80/h2c
      protocol: h2c
      endpoints: []
      refusal:
        status: 500
        reason: 'Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported'
statuses:
  - object: BackendTLSPolicy infra/strange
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
          - 'Accepted False Invalid: spec.validation.subjectAltNames: type "Email" is not supported'
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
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
          - 'ResolvedRefs False UnsupportedProtocol: spec.rules[0].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[1].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[2].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[3].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported'
          - 'PartiallyInvalid True UnsupportedValue: Dropped Rule 0: matches[0].method.type: "Prefix" is not supported; Rule 1: matches[0].headers[a].type: "Present" is not supported; Rule 2: filters: type "Transcode" is not supported'
  - object: Gateway infra/edge
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True ListenersNotValid: Listeners quantum, mostly, quic are invalid, and the others are served; see the listener conditions"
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
      - name: friends
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:8080
      - name: quantum
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - 'Accepted False UnsupportedValue: tls.mode "Quantum" is not supported'
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: mostly
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - 'Accepted False UnsupportedValue: spec.tls.frontend of the Gateway: mode "AllowMostly" is not supported'
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: quic
        supportedKinds: ""
        attachedRoutes: 0
        conditions:
          - "Accepted False UnsupportedProtocol: Protocol HTTP3 is not supported"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute infra/all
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
          - 'Accepted False UnsupportedValue: Rule 0: filters: type "Captcha" is not supported'
          - 'ResolvedRefs False UnsupportedProtocol: spec.rules[0].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported'
  - object: HTTPRoute infra/friend
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: friends
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NotAllowedByListeners: parentRefs: listeners friends do not allow HTTPRoutes from namespace infra; change their allowedRoutes.namespaces"
          - 'ResolvedRefs False UnsupportedProtocol: spec.rules[0].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported'
  - object: HTTPRoute infra/some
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
          - 'ResolvedRefs False UnsupportedProtocol: spec.rules[0].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[1].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[2].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[3].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[4].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[5].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[6].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[9].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[10].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[11].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[11].filters[0].backendRef: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[12].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported'
          - 'PartiallyInvalid True UnsupportedValue: Dropped Rule 1: matches[0].method: "QUERY" is not supported; Rule 2: matches[0].path.type: "Glob" is not supported; Rule 3: matches[0].headers[X-A].type: "Present" is not supported; Rule 4: matches[0].queryParams[q].type: "Present" is not supported; Rule 5: filters: type "Captcha" is not supported; Rule 6: backendRefs[0].filters: type "Captcha" is not supported; Rule 7: filters: RequestRedirect: "gopher" is not supported; Rule 8: filters: RequestRedirect: "309" is not supported; Rule 9: filters: URLRewrite: "ReplaceSuffix" is not supported; Rule 10: filters: CORS: "QUERY" is not supported; Rule 11: filters: ExternalAuth: "SOAP" is not supported; Rule 12: sessionPersistence: "Fingerprint" is not supported'
  - object: ListenerSet infra/more
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted False NotAllowed: spec.allowedListeners of Gateway infra/edge does not allow ListenerSets from this namespace"
      - "Programmed False NotAllowed: The ListenerSet is not served because the Gateway does not allow it"
    listeners:
      - name: http
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
events:
  - 'Warning BackendTLSPolicy infra/strange Invalid: spec.validation.subjectAltNames: type "Email" is not supported'
  - "Warning GRPCRoute infra/rpc PathConflict: A match in spec.rules[3] duplicates one of spec.rules[0], which takes precedence"
  - 'Warning GRPCRoute infra/rpc Rejected: spec.rules[0].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[1].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[2].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[3].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported'
  - 'Warning GRPCRoute infra/rpc UnsupportedFilter: Dropped Rule 0: matches[0].method.type: "Prefix" is not supported; Rule 1: matches[0].headers[a].type: "Present" is not supported; Rule 2: filters: type "Transcode" is not supported'
  - 'Warning Gateway infra/edge Rejected: Listener mostly: spec.tls.frontend of the Gateway: mode "AllowMostly" is not supported'
  - 'Warning Gateway infra/edge Rejected: Listener quantum: tls.mode "Quantum" is not supported'
  - "Warning Gateway infra/edge Rejected: Listener quic: Protocol HTTP3 is not supported"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - 'Warning HTTPRoute infra/all Rejected: spec.rules[0].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported'
  - 'Warning HTTPRoute infra/all UnsupportedFilter: Dropped Rule 0: filters: type "Captcha" is not supported'
  - "Warning HTTPRoute infra/friend Rejected: parentRefs: listeners friends do not allow HTTPRoutes from namespace infra; change their allowedRoutes.namespaces"
  - 'Warning HTTPRoute infra/friend Rejected: spec.rules[0].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported'
  - 'Warning HTTPRoute infra/some Rejected: spec.rules[0].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[1].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[2].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[3].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[4].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[5].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[6].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[9].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[10].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[11].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[11].filters[0].backendRef: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported; spec.rules[12].backendRefs[0]: Service infra/v1 port 80: BackendTLSPolicy infra/strange: spec.validation.subjectAltNames: type "Email" is not supported'
  - 'Warning HTTPRoute infra/some UnsupportedFilter: Dropped Rule 1: matches[0].method: "QUERY" is not supported; Rule 2: matches[0].path.type: "Glob" is not supported; Rule 3: matches[0].headers[X-A].type: "Present" is not supported; Rule 4: matches[0].queryParams[q].type: "Present" is not supported; Rule 5: filters: type "Captcha" is not supported; Rule 6: backendRefs[0].filters: type "Captcha" is not supported; Rule 7: filters: RequestRedirect: "gopher" is not supported; Rule 8: filters: RequestRedirect: "309" is not supported; Rule 9: filters: URLRewrite: "ReplaceSuffix" is not supported; Rule 10: filters: CORS: "QUERY" is not supported; Rule 11: filters: ExternalAuth: "SOAP" is not supported; Rule 12: sessionPersistence: "Fingerprint" is not supported'
  - "Warning ListenerSet infra/more Rejected: spec.allowedListeners of Gateway infra/edge does not allow ListenerSets from this namespace"
