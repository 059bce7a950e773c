configuration:
  listeners:
    - key: tcp/[::]:443
      address: "::"
      port: 443
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners: []
          tls:
            certificates:
              - Secret/infra/default
          application:
            type: http
            virtualHosts: []
        - hostname: shop.test
          listeners:
            - Gateway/shop/edge/https
          tls:
            certificates:
              - Secret/shop/shop
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:7443
      address: "::"
      port: 7443
      transport: tcp
      protocol: tls
      servers:
        - hostname: shop.test
          listeners:
            - Gateway/shop/edge/bytes
          application:
            type: stream
            backends: []
    - key: tcp/[::]:8443
      address: "::"
      port: 8443
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners: []
          tls:
            certificates:
              - Secret/infra/default
          application:
            type: http
            virtualHosts: []
        - hostname: shop.test
          listeners:
            - Gateway/shop/edge/other
          tls:
            certificates:
              - Secret/shop/shop
          application:
            type: http
            virtualHosts: []
    - key: tcp/[::]:9443
      address: "::"
      port: 9443
      transport: tcp
      protocol: tls
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/edge/any
          tls:
            certificates:
              - Secret/shop/shop
          application:
            type: http
            virtualHosts: []
  certificates:
    - key: Secret/infra/default
      chain: CERT names=default.test pair=2
      privateKey: redacted
    - key: Secret/shop/shop
      chain: CERT names=shop.test pair=1
      privateKey: redacted
statuses:
  - object: Gateway shop/edge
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
      - name: https
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:443
      - name: other
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:8443
      - name: any
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:9443
      - name: bytes
        supportedKinds: TLSRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:7443
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
