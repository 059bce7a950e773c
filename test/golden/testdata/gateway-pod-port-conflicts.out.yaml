configuration:
  listeners:
    - key: tcp/[::]:10001
      address: "::"
      port: 10001
      publicPort: 81
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/shop/internal/admin
          application:
            type: http
            virtualHosts: []
    - key: udp/[::]:10001
      address: "::"
      port: 10001
      transport: udp
      protocol: udp
      servers:
        - hostname: ""
          listeners:
            - Gateway/data/hive/other-transport
          application:
            type: stream
            backends: []
statuses:
  - object: Gateway data/hive
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True ListenersNotValid: Listeners taken are invalid, and the others are served; see the listener conditions"
      - "Programmed False ListenersNotValid: No listener of the Gateway is programmed: taken: Port 10001 of the pods belongs to the Service of another Gateway; choose another port, or add this port to the published Service; other-transport: Port 10001/UDP is not reachable at the Gateway's address: Service infra/edge exposes only 80/TCP; add the port to the Service"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    reaches: {}
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    listeners:
      - name: taken
        supportedKinds: TCPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False PortUnavailable: Port 10001 of the pods belongs to the Service of another Gateway; choose another port, or add this port to the published Service"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is invalid and is not served; see its other conditions"
        sockets: []
      - name: other-transport
        supportedKinds: UDPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False PortUnavailable: Port 10001/UDP is not reachable at the Gateway's address: Service infra/edge exposes only 80/TCP; add the port to the Service"
        sockets:
          - udp/[::]:10001
    attachedListenerSets: 0
  - object: Gateway shop/internal
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed False AddressNotAssigned: Port 80/TCP is not served until Service infra/gateway-address-internal-1oz975ivpm has a new target port, because another Service also leads to pod port 10000"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned False PartiallyAssigned: Port 80/TCP is not served until Service infra/gateway-address-internal-1oz975ivpm has a new target port, because another Service also leads to pod port 10000"
    scope: private
    reaches: {}
    addresses:
      - type: IPAddress
        value: 10.0.0.7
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
      - name: admin
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:10001
    attachedListenerSets: 0
  - object: Gateway shop/public
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed False AddressNotAssigned: Port 80/TCP is not served until Service infra/gateway-address-public-0wseih3z2v has a new target port, because another Service also leads to pod port 10000"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned False PartiallyAssigned: Port 80/TCP is not served until Service infra/gateway-address-public-0wseih3z2v has a new target port, because another Service also leads to pod port 10000"
    scope: dedicated
    reaches: {}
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
          - "Programmed False Pending: The Gateway has no usable address yet"
        sockets: []
    attachedListenerSets: 0
  - object: GatewayClass dedicated
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: GatewayClass shared
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
infrastructure:
  - gateway:
      kind: Gateway
      namespace: shop
      name: internal
      uid: ""
    labels: {}
    annotations: {}
    service:
      namespace: infra
      name: gateway-address-internal-1oz975ivpm
      selector:
        app: trickster-gateway
      ports:
        - protocol: TCP
          port: 80
          targetPort: 24250
        - protocol: TCP
          port: 81
          targetPort: 10001
      annotations: {}
      spec:
        type: LoadBalancer
  - gateway:
      kind: Gateway
      namespace: shop
      name: public
      uid: ""
    labels: {}
    annotations: {}
    service:
      namespace: infra
      name: gateway-address-public-0wseih3z2v
      selector:
        app: trickster-gateway
      ports:
        - protocol: TCP
          port: 80
          targetPort: 24884
      annotations: {}
      spec:
        type: LoadBalancer
events:
  - "Warning Gateway data/hive PortUnavailable: Listener other-transport: Port 10001/UDP is not reachable at the Gateway's address: Service infra/edge exposes only 80/TCP; add the port to the Service"
  - "Warning Gateway data/hive PortUnavailable: Listener taken: Port 10001 of the pods belongs to the Service of another Gateway; choose another port, or add this port to the published Service"
  - "Warning Gateway shop/internal AddressNotAssigned: Port 80/TCP is not served until Service infra/gateway-address-internal-1oz975ivpm has a new target port, because another Service also leads to pod port 10000"
  - "Warning Gateway shop/public AddressNotAssigned: Port 80/TCP is not served until Service infra/gateway-address-public-0wseih3z2v has a new target port, because another Service also leads to pod port 10000"
  - "Normal GatewayClass /dedicated Accepted: The GatewayClass is accepted by this controller"
  - "Normal GatewayClass /shared Accepted: The GatewayClass is accepted by this controller"
