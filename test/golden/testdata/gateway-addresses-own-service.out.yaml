configuration:
  listeners:
    - key: tcp/[::]:10007
      address: "::"
      port: 10007
      publicPort: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/served/http
          application:
            type: http
            virtualHosts: []
    - key: udp/[::]:10001
      address: "::"
      port: 10001
      publicPort: 53
      transport: udp
      protocol: udp
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/served/dns
          application:
            type: stream
            backends: []
statuses:
  - object: Gateway shop/begun
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed False AddressNotAssigned: The Gateway's Service infra/gateway-address-begun-0jn92vnxep has not been created yet"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned False NotAssigned: The Gateway's Service infra/gateway-address-begun-0jn92vnxep has not been created yet"
    scope: dedicated
    reaches: {}
    addresses: []
    listeners:
      - name: http
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Pending: The Gateway has no usable address yet"
        sockets: []
    attachedListenerSets: 0
  - object: Gateway shop/served
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    scope: private
    reaches:
      the provider of example.com/scheme: private
    addresses:
      - type: IPAddress
        value: 198.51.100.7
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
          - tcp/[::]:10007
      - name: new
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Pending: The Gateway has no usable address yet"
        sockets: []
      - name: dns
        supportedKinds: UDPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - udp/[::]:10001
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
infrastructure:
  - gateway:
      kind: Gateway
      namespace: shop
      name: begun
      uid: ""
    labels: {}
    annotations: {}
    service:
      namespace: infra
      name: gateway-address-begun-0jn92vnxep
      selector:
        app: trickster-gateway
      ports:
        - protocol: TCP
          port: 80
          targetPort: 20218
      annotations: {}
      spec:
        type: LoadBalancer
  - gateway:
      kind: Gateway
      namespace: shop
      name: served
      uid: ""
    labels: {}
    annotations:
      example.com/scheme: internal
    service:
      namespace: infra
      name: gateway-address-served-23l8gy8cmn
      selector:
        app: trickster-gateway
      ports:
        - protocol: UDP
          port: 53
          targetPort: 10001
        - protocol: TCP
          port: 80
          targetPort: 10007
        - protocol: TCP
          port: 8484
          targetPort: 24554
      annotations:
        example.com/scheme: internal
      spec:
        type: LoadBalancer
obsoleteServices:
  - service:
      kind: Service
      namespace: infra
      name: gateway-address-left-110zj1ylxn
      uid: ""
    owner:
      kind: Gateway
      namespace: shop
      name: left
events:
  - "Warning Gateway shop/begun AddressNotAssigned: The Gateway's Service infra/gateway-address-begun-0jn92vnxep has not been created yet"
  - "Warning Gateway shop/waiting ServiceRetained: The Gateway is not served, and keeps Service infra/gateway-address-waiting-1wt2axo73i: GatewayClass soon does not exist"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
