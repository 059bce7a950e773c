configuration:
  listeners:
    - key: tcp/[::]:10000
      address: "::"
      port: 10000
      publicPort: 443
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/served/ready
          tls:
            certificates:
              - Secret/shop/wild
            http3: true
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:10001
      address: "::"
      port: 10001
      publicPort: 8443
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/served/pending
          tls:
            certificates:
              - Secret/shop/wild
          application:
            type: http
            virtualHosts: []
  certificates:
    - key: Secret/shop/wild
      chain: CERT names=a.test pair=1
      privateKey: redacted
statuses:
  - object: Gateway shop/served
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    scope: dedicated
    reaches: {}
    addresses:
      - type: IPAddress
        value: 198.51.100.7
    listeners:
      - name: ready
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "trickstercache.org/HTTP3 True Offered: HTTP/3 is offered on UDP port 443"
        sockets:
          - tcp/[::]:10000
      - name: pending
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
          - "trickstercache.org/HTTP3 False PortUnavailable: HTTP/3 is not offered: Service infra/gateway-address-served-23l8gy8cmn does not expose port 8443/UDP"
        sockets:
          - tcp/[::]:10001
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
infrastructure:
  - gateway:
      kind: Gateway
      namespace: shop
      name: served
      uid: ""
    labels: {}
    annotations: {}
    service:
      namespace: infra
      name: gateway-address-served-23l8gy8cmn
      selector:
        app: trickster-gateway
      ports:
        - protocol: TCP
          port: 443
          targetPort: 10000
        - protocol: TCP
          port: 8443
          targetPort: 10001
        - protocol: UDP
          port: 443
          targetPort: 10000
        - protocol: UDP
          port: 8443
          targetPort: 10001
      annotations: {}
      spec:
        type: LoadBalancer
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
