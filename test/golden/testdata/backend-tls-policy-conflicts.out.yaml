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
    - key: tcp/[::]:8080
      address: "::"
      port: 8080
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/ns/inner/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:8080|*|*
  virtualHosts:
    - key: tcp/[::]:8080|*|*
      hostname: ""
      routes:
        - HTTPRoute/ns/both@Gateway/ns/inner
        - HTTPRoute/ns/mirrored@Gateway/ns/inner
    - key: tcp/[::]:80|*|*
      hostname: ""
      routes:
        - HTTPRoute/ns/both@Gateway/ns/edge
  routes:
    - key: HTTPRoute/ns/both@Gateway/ns/edge
      kind: HTTPRoute
      namespace: ns
      name: both
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /whole
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/two/80
          timeouts: {}
        - index: 1
          matches:
            - path:
                type: prefix
                value: /section
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/two/443
          timeouts: {}
        - index: 2
          matches:
            - path:
                type: prefix
                value: /faulty
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/faulty/443
          timeouts: {}
    - key: HTTPRoute/ns/both@Gateway/ns/inner
      kind: HTTPRoute
      namespace: ns
      name: both
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /whole
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/two/80
          timeouts: {}
        - index: 1
          matches:
            - path:
                type: prefix
                value: /section
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/two/443
          timeouts: {}
        - index: 2
          matches:
            - path:
                type: prefix
                value: /faulty
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/faulty/443
          timeouts: {}
    - key: HTTPRoute/ns/mirrored@Gateway/ns/inner
      kind: HTTPRoute
      namespace: ns
      name: mirrored
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /mirror
              headers: []
              queryParams: []
          filters:
            - type: mirror
              upstream: Service/ns/shadow/443
              numerator: 100
              denominator: 100
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/plain/80
          timeouts: {}
  upstreams:
    - key: Service/ns/faulty/443
      protocol: http
      endpoints: []
      refusal:
        status: 500
        reason: "Service ns/faulty port 443: BackendTLSPolicy ns/faulty-older: spec.validation.caCertificateRefs[0]: ConfigMap ns/nowhere does not exist"
    - key: Service/ns/plain/80
      protocol: http
      endpoints: []
    - key: Service/ns/shadow/443
      protocol: http
      endpoints: []
      tls:
        serverName: b.test
        subjectAltNames: []
    - key: Service/ns/two/443
      protocol: http
      endpoints: []
      tls:
        serverName: a.test
        subjectAltNames: []
    - key: Service/ns/two/80
      protocol: http
      endpoints: []
      tls:
        serverName: older.test
        subjectAltNames: []
statuses:
  - object: BackendTLSPolicy ns/faulty-older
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
          - "Accepted False NoValidCACertificate: spec.validation.caCertificateRefs[0]: ConfigMap ns/nowhere does not exist"
          - "ResolvedRefs False InvalidCACertificateRef: spec.validation.caCertificateRefs[0]: ConfigMap ns/nowhere does not exist"
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: inner
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False NoValidCACertificate: spec.validation.caCertificateRefs[0]: ConfigMap ns/nowhere does not exist"
          - "ResolvedRefs False InvalidCACertificateRef: spec.validation.caCertificateRefs[0]: ConfigMap ns/nowhere does not exist"
  - object: BackendTLSPolicy ns/faulty-younger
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
          - "Accepted False Conflicted: The older BackendTLSPolicy ns/faulty-older has the same target (Service ns/faulty); merge the two policies"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: inner
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Conflicted: The older BackendTLSPolicy ns/faulty-older has the same target (Service ns/faulty); merge the two policies"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: BackendTLSPolicy ns/section-a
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
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: inner
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: BackendTLSPolicy ns/section-b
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
          - "Accepted False Conflicted: The older BackendTLSPolicy ns/section-a has the same target (Port https of Service ns/two); merge the two policies"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: inner
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The older BackendTLSPolicy ns/section-a has the same target (Port https of Service ns/two); merge the two policies"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: BackendTLSPolicy ns/whole-older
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
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: inner
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: BackendTLSPolicy ns/whole-younger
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
          - "Accepted False Conflicted: The older BackendTLSPolicy ns/whole-older has the same target (Service ns/two); merge the two policies"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: inner
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Conflicted: The older BackendTLSPolicy ns/whole-older has the same target (Service ns/two); merge the two policies"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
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
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
    attachedListenerSets: 0
  - object: Gateway ns/inner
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
          - tcp/[::]:8080
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute ns/both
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
          - "ResolvedRefs False UnsupportedProtocol: spec.rules[2].backendRefs[0]: Service ns/faulty port 443: BackendTLSPolicy ns/faulty-older: spec.validation.caCertificateRefs[0]: ConfigMap ns/nowhere does not exist"
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: inner
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs False UnsupportedProtocol: spec.rules[2].backendRefs[0]: Service ns/faulty port 443: BackendTLSPolicy ns/faulty-older: spec.validation.caCertificateRefs[0]: ConfigMap ns/nowhere does not exist"
  - object: HTTPRoute ns/mirrored
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: ns
          name: inner
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
events:
  - "Warning BackendTLSPolicy ns/faulty-older NoValidCACertificate: spec.validation.caCertificateRefs[0]: ConfigMap ns/nowhere does not exist"
  - "Warning BackendTLSPolicy ns/faulty-younger Conflicted: The older BackendTLSPolicy ns/faulty-older has the same target (Service ns/faulty); merge the two policies"
  - "Warning BackendTLSPolicy ns/section-b Conflicted: The older BackendTLSPolicy ns/section-a has the same target (Port https of Service ns/two); merge the two policies"
  - "Warning BackendTLSPolicy ns/whole-younger Conflicted: The older BackendTLSPolicy ns/whole-older has the same target (Service ns/two); merge the two policies"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning HTTPRoute ns/both Rejected: spec.rules[2].backendRefs[0]: Service ns/faulty port 443: BackendTLSPolicy ns/faulty-older: spec.validation.caCertificateRefs[0]: ConfigMap ns/nowhere does not exist"
