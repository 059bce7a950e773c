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
        - HTTPRoute/ns/all@Gateway/ns/edge
  routes:
    - key: HTTPRoute/ns/all@Gateway/ns/edge
      kind: HTTPRoute
      namespace: ns
      name: all
      createdAt: 0
      rules:
        - index: 0
          matches:
            - path:
                type: prefix
                value: /own-ca
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/own-ca/443
          timeouts: {}
        - index: 1
          matches:
            - path:
                type: prefix
                value: /system
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/system/443
          timeouts: {}
        - index: 2
          matches:
            - path:
                type: prefix
                value: /names
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/names/443
          timeouts: {}
        - index: 3
          matches:
            - path:
                type: prefix
                value: /half
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/half/443
          timeouts: {}
        - index: 4
          matches:
            - path:
                type: prefix
                value: /missing
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/missing/443
          timeouts: {}
        - index: 5
          matches:
            - path:
                type: prefix
                value: /kind
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/kind/443
          timeouts: {}
        - index: 6
          matches:
            - path:
                type: prefix
                value: /strange
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/strange/443
          timeouts: {}
        - index: 7
          matches:
            - path:
                type: prefix
                value: /option
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/option/443
          timeouts: {}
        - index: 8
          matches:
            - path:
                type: prefix
                value: /both
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/both/443
          timeouts: {}
        - index: 9
          matches:
            - path:
                type: prefix
                value: /neither
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/neither/443
          timeouts: {}
        - index: 10
          matches:
            - path:
                type: prefix
                value: /nameless
              headers: []
              queryParams: []
          filters: []
          backends:
            - weight: 1
              filters: []
              upstream: Service/ns/nameless/443
          timeouts: {}
  upstreams:
    - key: Service/ns/both/443
      protocol: http
      endpoints: []
      refusal:
        status: 500
        reason: "Service ns/both port 443: BackendTLSPolicy ns/both: spec.validation has both caCertificateRefs and wellKnownCACertificates"
    - key: Service/ns/half/443
      protocol: http
      endpoints: []
      tls:
        serverName: half.test
        caBundle: CA one
        subjectAltNames: []
    - key: Service/ns/kind/443
      protocol: http
      endpoints: []
      refusal:
        status: 500
        reason: "Service ns/kind port 443: BackendTLSPolicy ns/kind: spec.validation.caCertificateRefs[0]: Secret ns/ca does not exist"
    - key: Service/ns/missing/443
      protocol: http
      endpoints: []
      refusal:
        status: 500
        reason: "Service ns/missing port 443: BackendTLSPolicy ns/missing: spec.validation.caCertificateRefs[0]: ConfigMap ns/nowhere does not exist; spec.validation.caCertificateRefs[1]: ConfigMap ns/empty has no ca.crt"
    - key: Service/ns/nameless/443
      protocol: http
      endpoints: []
      refusal:
        status: 500
        reason: "Service ns/nameless port 443: BackendTLSPolicy ns/nameless: spec.validation.subjectAltNames[0] has no value for its type"
    - key: Service/ns/names/443
      protocol: http
      endpoints: []
      tls:
        serverName: sni.test
        subjectAltNames:
          - type: hostname
            value: "*.names.test"
          - type: uri
            value: spiffe://names.test/web
    - key: Service/ns/neither/443
      protocol: http
      endpoints: []
      refusal:
        status: 500
        reason: "Service ns/neither port 443: BackendTLSPolicy ns/neither: spec.validation has neither caCertificateRefs nor wellKnownCACertificates"
    - key: Service/ns/option/443
      protocol: http
      endpoints: []
      refusal:
        status: 500
        reason: 'Service ns/option port 443: BackendTLSPolicy ns/option: spec.options: "example.com/min-version" is not supported'
    - key: Service/ns/own-ca/443
      protocol: http
      endpoints: []
      tls:
        serverName: own.test
        caBundle: |-
          CA one
          CA two
        subjectAltNames: []
    - key: Service/ns/strange/443
      protocol: http
      endpoints: []
      refusal:
        status: 500
        reason: 'Service ns/strange port 443: BackendTLSPolicy ns/strange: spec.validation.wellKnownCACertificates: "example.com/corporate" is not supported; use "System"'
    - key: Service/ns/system/443
      protocol: http
      endpoints: []
      tls:
        serverName: system.test
        subjectAltNames: []
statuses:
  - object: BackendTLSPolicy ns/both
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
          - "Accepted False Invalid: spec.validation has both caCertificateRefs and wellKnownCACertificates"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: BackendTLSPolicy ns/half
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
          - "ResolvedRefs False InvalidCACertificateRef: spec.validation.caCertificateRefs[0]: ConfigMap ns/text: contains no PEM certificate"
  - object: BackendTLSPolicy ns/kind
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
          - "Accepted False NoValidCACertificate: spec.validation.caCertificateRefs[0]: Secret ns/ca does not exist"
          - "ResolvedRefs False InvalidCACertificateRef: spec.validation.caCertificateRefs[0]: Secret ns/ca does not exist"
  - object: BackendTLSPolicy ns/missing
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
          - "Accepted False NoValidCACertificate: spec.validation.caCertificateRefs[0]: ConfigMap ns/nowhere does not exist; spec.validation.caCertificateRefs[1]: ConfigMap ns/empty has no ca.crt"
          - "ResolvedRefs False InvalidCACertificateRef: spec.validation.caCertificateRefs[0]: ConfigMap ns/nowhere does not exist; spec.validation.caCertificateRefs[1]: ConfigMap ns/empty has no ca.crt"
  - object: BackendTLSPolicy ns/nameless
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
          - "Accepted False Invalid: spec.validation.subjectAltNames[0] has no value for its type"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: BackendTLSPolicy ns/names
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
  - object: BackendTLSPolicy ns/neither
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
          - "Accepted False Invalid: spec.validation has neither caCertificateRefs nor wellKnownCACertificates"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: BackendTLSPolicy ns/option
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
          - 'Accepted False Invalid: spec.options: "example.com/min-version" is not supported'
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: BackendTLSPolicy ns/own-ca
    generation: 7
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
  - object: BackendTLSPolicy ns/strange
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
          - 'Accepted False Invalid: spec.validation.wellKnownCACertificates: "example.com/corporate" is not supported; use "System"'
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: BackendTLSPolicy ns/system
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
  - object: BackendTLSPolicy ns/unused
    generation: 1
    shape: policy
    ancestors: []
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
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute ns/all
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
          - 'ResolvedRefs False UnsupportedProtocol: spec.rules[4].backendRefs[0]: Service ns/missing port 443: BackendTLSPolicy ns/missing: spec.validation.caCertificateRefs[0]: ConfigMap ns/nowhere does not exist; spec.validation.caCertificateRefs[1]: ConfigMap ns/empty has no ca.crt; spec.rules[5].backendRefs[0]: Service ns/kind port 443: BackendTLSPolicy ns/kind: spec.validation.caCertificateRefs[0]: Secret ns/ca does not exist; spec.rules[6].backendRefs[0]: Service ns/strange port 443: BackendTLSPolicy ns/strange: spec.validation.wellKnownCACertificates: "example.com/corporate" is not supported; use "System"; spec.rules[7].backendRefs[0]: Service ns/option port 443: BackendTLSPolicy ns/option: spec.options: "example.com/min-version" is not supported; spec.rules[8].backendRefs[0]: Service ns/both port 443: BackendTLSPolicy ns/both: spec.validation has both caCertificateRefs and wellKnownCACertificates; spec.rules[9].backendRefs[0]: Service ns/neither port 443: BackendTLSPolicy ns/neither: spec.validation has neither caCertificateRefs nor wellKnownCACertificates; spec.rules[10].backendRefs[0]: Service ns/nameless port 443: BackendTLSPolicy ns/nameless: spec.validation.subjectAltNames[0] has no value for its type'
events:
  - "Warning BackendTLSPolicy ns/both Invalid: spec.validation has both caCertificateRefs and wellKnownCACertificates"
  - "Warning BackendTLSPolicy ns/half InvalidCACertificateRef: spec.validation.caCertificateRefs[0]: ConfigMap ns/text: contains no PEM certificate"
  - "Warning BackendTLSPolicy ns/kind NoValidCACertificate: spec.validation.caCertificateRefs[0]: Secret ns/ca does not exist"
  - "Warning BackendTLSPolicy ns/missing NoValidCACertificate: spec.validation.caCertificateRefs[0]: ConfigMap ns/nowhere does not exist; spec.validation.caCertificateRefs[1]: ConfigMap ns/empty has no ca.crt"
  - "Warning BackendTLSPolicy ns/nameless Invalid: spec.validation.subjectAltNames[0] has no value for its type"
  - "Warning BackendTLSPolicy ns/neither Invalid: spec.validation has neither caCertificateRefs nor wellKnownCACertificates"
  - 'Warning BackendTLSPolicy ns/option Invalid: spec.options: "example.com/min-version" is not supported'
  - 'Warning BackendTLSPolicy ns/strange Invalid: spec.validation.wellKnownCACertificates: "example.com/corporate" is not supported; use "System"'
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - 'Warning HTTPRoute ns/all Rejected: spec.rules[4].backendRefs[0]: Service ns/missing port 443: BackendTLSPolicy ns/missing: spec.validation.caCertificateRefs[0]: ConfigMap ns/nowhere does not exist; spec.validation.caCertificateRefs[1]: ConfigMap ns/empty has no ca.crt; spec.rules[5].backendRefs[0]: Service ns/kind port 443: BackendTLSPolicy ns/kind: spec.validation.caCertificateRefs[0]: Secret ns/ca does not exist; spec.rules[6].backendRefs[0]: Service ns/strange port 443: BackendTLSPolicy ns/strange: spec.validation.wellKnownCACertificates: "example.com/corporate" is not supported; use "System"; spec.rules[7].backendRefs[0]: Service ns/option port 443: BackendTLSPolicy ns/option: spec.options: "example.com/min-version" is not supported; spec.rules[8].backendRefs[0]: Service ns/both port 443: BackendTLSPolicy ns/both: spec.validation has both caCertificateRefs and wellKnownCACertificates; spec.rules[9].backendRefs[0]: Service ns/neither port 443: BackendTLSPolicy ns/neither: spec.validation has neither caCertificateRefs nor wellKnownCACertificates; spec.rules[10].backendRefs[0]: Service ns/nameless port 443: BackendTLSPolicy ns/nameless: spec.validation.subjectAltNames[0] has no value for its type'
