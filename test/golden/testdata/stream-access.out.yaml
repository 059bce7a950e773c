configuration:
  listeners:
    - key: tcp/[::]:22
      address: "::"
      port: 22
      transport: tcp
      protocol: tcp
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/ssh
          application:
            type: stream
            route: TCPRoute/infra/ssh
            backends:
              - weight: 1
                filters: []
                upstream: Service/infra/v1/22/relay
            accessControls:
              - ip_acls/office
              - ip-acl/infra/office
    - key: tcp/[::]:7001
      address: "::"
      port: 7001
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/required
          tls:
            certificates:
              - Secret/infra/cert
            clientValidation:
              mode: require
              caBundle: CA one
          application:
            type: stream
            backends: []
    - key: tcp/[::]:7002
      address: "::"
      port: 7002
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/public
          tls:
            certificates:
              - Secret/infra/cert
          application:
            type: stream
            backends: []
    - key: tcp/[::]:7003
      address: "::"
      port: 7003
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/unnamed
          tls:
            certificates:
              - Secret/infra/cert
          application:
            type: stream
            backends: []
    - key: udp/[::]:53
      address: "::"
      port: 53
      transport: udp
      protocol: udp
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/edge/dns
          application:
            type: stream
            route: UDPRoute/infra/dns
            backends:
              - weight: 1
                filters: []
                upstream: Service/infra/v1/53/relay/udp
            closure: "TricksterTrafficPolicy infra/unloaded cannot be applied: ConfigMap infra/ghost in spec.ipACL.allowFrom does not exist"
  upstreams:
    - key: Service/infra/v1/22/relay
      protocol: stream
      endpoints: []
    - key: Service/infra/v1/53/relay/udp
      protocol: stream
      endpoints: []
  certificates:
    - key: Secret/infra/cert
      chain: CERT names=end.test pair=1
      privateKey: redacted
  accessControls:
    - key: ip-acl/infra/office
      type: ip-acl
      allow: []
      deny:
        - 10.1.0.0/16
      match: longest
      default: allow
      source: client_ip
      action: reject
      status: 403
    - key: ip_acls/office
      type: ip-acl
      allow:
        - 10.0.0.0/8
      deny: []
      match: longest
      default: deny
      source: client_ip
      action: reject
      status: 403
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
      - name: ssh
        supportedKinds: TCPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "HTTPOnly True StreamListener: Only HTTP requests are subject to rate_limiter_name of the class, and not the traffic of this listener"
        sockets:
          - tcp/[::]:22
      - name: dns
        supportedKinds: UDPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "HTTPOnly True StreamListener: Only HTTP requests are subject to rate_limiter_name of the class, and not the traffic of this listener"
        sockets:
          - udp/[::]:53
      - name: required
        supportedKinds: TLSRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "HTTPOnly True StreamListener: Only HTTP requests are subject to rate_limiter_name of the class, and not the traffic of this listener"
        sockets:
          - tcp/[::]:7001
      - name: public
        supportedKinds: TLSRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "HTTPOnly True StreamListener: Only HTTP requests are subject to rate_limiter_name of the class, and not the traffic of this listener"
        sockets:
          - tcp/[::]:7002
      - name: unnamed
        supportedKinds: TLSRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "HTTPOnly True StreamListener: Only HTTP requests are subject to rate_limiter_name of the class, and not the traffic of this listener"
          - "ClientCertificateNotRequired True DefaultIsForHTTPS: spec.tls.frontend.default of the Gateway applies only to HTTPS, so port 7003 accepts clients without a certificate"
        sockets:
          - tcp/[::]:7003
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: TCPRoute infra/ssh
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: ssh
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: TricksterTrafficPolicy infra/limit
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: ssh
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective False NotClaimed: No HTTPRoute or GRPCRoute served by this controller uses listener ssh of Gateway infra/edge; check spec.targetRefs"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
          - "HTTPOnly True StreamListener: Only HTTP requests are subject to spec.rateLimits, and not the TCP, TLS or UDP traffic of listener ssh"
  - object: TricksterTrafficPolicy infra/office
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
          - "Effective True Effective: The policy is in effect"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
          - "HTTPOnly True StreamListener: Only HTTP requests are subject to spec.rateLimits, and not the TCP, TLS or UDP traffic of listeners ssh, dns, required, public, unnamed"
  - object: TricksterTrafficPolicy infra/unloaded
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: dns
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: ConfigMap infra/ghost in spec.ipACL.allowFrom does not exist"
          - "Effective False Closed: The policy restricts access but cannot be applied, so requests for listener dns of Gateway infra/edge get 500, and new TCP, TLS and UDP connections are refused; see its Accepted condition"
          - "ResolvedRefs False RefNotFound: ConfigMap infra/ghost in spec.ipACL.allowFrom does not exist"
  - object: UDPRoute infra/dns
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: edge
          sectionName: dns
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning TricksterTrafficPolicy infra/unloaded Invalid: ConfigMap infra/ghost in spec.ipACL.allowFrom does not exist"
