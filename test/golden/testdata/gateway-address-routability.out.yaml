configuration:
  listeners:
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: both.test
          listeners:
            - Gateway/infra/both/http
          application:
            type: http
            virtualHosts: []
        - hostname: partly.test
          listeners:
            - Gateway/infra/partly/http
          application:
            type: http
            virtualHosts: []
        - hostname: sentinel.test
          listeners:
            - Gateway/infra/sentinel/http
          application:
            type: http
            virtualHosts: []
statuses:
  - object: Gateway infra/both
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with Gateway infra/partly, Gateway infra/sentinel, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
    reaches:
      MetalLB: public
      the provider of example.com/scheme: private
    addresses:
      - type: IPAddress
        value: 192.0.2.1
      - type: IPAddress
        value: 10.96.0.5
        routability: Cluster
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
    attachedListenerSets: 0
  - object: Gateway infra/internal
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed False AddressNotAssigned: The Gateway's Service infra/gateway-address-internal-0tds388763 has not been created yet"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned False NotAssigned: The Gateway's Service infra/gateway-address-internal-0tds388763 has not been created yet"
    scope: cluster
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
  - object: Gateway infra/other-scope
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - 'Programmed False AddressNotAssigned: spec.addresses[0]: routability "example.com/vpn" is not supported'
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - 'AddressesAssigned False NotAssigned: spec.addresses[0]: routability "example.com/vpn" is not supported'
    scope: dedicated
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
  - object: Gateway infra/partly
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned False PartiallyAssigned: spec.addresses: 10.96.9.9 is not a ClusterIP of the Gateway's Service"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with Gateway infra/both, Gateway infra/sentinel, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
    reaches:
      MetalLB: public
      the provider of example.com/scheme: private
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
    attachedListenerSets: 0
  - object: Gateway infra/sentinel
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
      - "SharedAddress True SharedAddress: The Gateway shares its address and port 80/TCP with Gateway infra/both, Gateway infra/partly, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service"
    reaches:
      MetalLB: public
      the provider of example.com/scheme: private
    addresses:
      - type: IPAddress
        value: 192.0.2.1
        routability: testing.x-k8s.io/sentinel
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
    attachedListenerSets: 0
  - object: Gateway infra/unknown-field
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed False AddressNotAssigned: spec.addresses[0]: audience is not supported"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned False NotAssigned: spec.addresses[0]: audience is not supported"
    scope: dedicated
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
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
infrastructure:
  - gateway:
      kind: Gateway
      namespace: infra
      name: internal
      uid: ""
    labels: {}
    annotations: {}
    service:
      namespace: infra
      name: gateway-address-internal-0tds388763
      selector:
        app: gateway
      ports:
        - protocol: TCP
          port: 80
          targetPort: 20827
      annotations: {}
      spec:
        type: ClusterIP
        ipFamilies:
          - IPv4
          - IPv6
        ipFamilyPolicy: PreferDualStack
events:
  - "Warning Gateway infra/internal AddressNotAssigned: The Gateway's Service infra/gateway-address-internal-0tds388763 has not been created yet"
  - 'Warning Gateway infra/other-scope AddressNotAssigned: spec.addresses[0]: routability "example.com/vpn" is not supported'
  - "Warning Gateway infra/partly Rejected: spec.addresses: 10.96.9.9 is not a ClusterIP of the Gateway's Service"
  - "Warning Gateway infra/unknown-field AddressNotAssigned: spec.addresses[0]: audience is not supported"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
