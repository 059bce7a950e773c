configuration:
  listeners:
    - key: tcp/[::]:80
      address: "::"
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: a.test
          listeners:
            - Gateway/infra/edge/http
          application:
            type: http
            virtualHosts: []
        - hostname: b.test
          listeners:
            - ListenerSet/infra/set-1/one
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|b.test|b.test
        - hostname: c.test
          listeners:
            - ListenerSet/infra/set-2/good
          application:
            type: http
            virtualHosts: []
        - hostname: e.test
          listeners:
            - ListenerSet/infra/set-5/five
          application:
            type: http
            virtualHosts: []
  virtualHosts:
    - key: tcp/[::]:80|b.test|b.test
      hostname: b.test
      routes:
        - HTTPRoute/infra/on-the-winner@Gateway/infra/edge
  routes:
    - key: HTTPRoute/infra/on-the-winner@Gateway/infra/edge
      kind: HTTPRoute
      namespace: infra
      name: on-the-winner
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
    attachedListenerSets: 3
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: HTTPRoute infra/on-the-winner
    generation: 1
    shape: route
    parents:
      - parentRef:
          group: gateway.networking.k8s.io
          kind: ListenerSet
          namespace: infra
          name: set-1
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The route is accepted"
          - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: ListenerSet infra/set-1
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted True Accepted: The ListenerSet is accepted"
      - "Programmed True Programmed: The ListenerSet is programmed"
    listeners:
      - name: one
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 1
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
  - object: ListenerSet infra/set-2
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted True ListenersNotValid: Listeners two are invalid, and the others are served; see the listener conditions"
      - "Programmed True Programmed: The ListenerSet is programmed"
    listeners:
      - name: two
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False HostnameConflict: Port 80 with hostname b.test is already used by listener one of ListenerSet infra/set-1"
          - "Conflicted True HostnameConflict: Port 80 with hostname b.test is already used by listener one of ListenerSet infra/set-1"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False HostnameConflict: Port 80 with hostname b.test is already used by listener one of ListenerSet infra/set-1"
        sockets: []
      - name: good
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
  - object: ListenerSet infra/set-3
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted False ListenersNotValid: The ListenerSet has no valid listener; see the listener conditions"
      - "Programmed False ListenersNotValid: The ListenerSet has no valid listener; see the listener conditions"
    listeners:
      - name: three
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False HostnameConflict: Port 80 with hostname a.test is already used by listener http of Gateway infra/edge"
          - "Conflicted True HostnameConflict: Port 80 with hostname a.test is already used by listener http of Gateway infra/edge"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False HostnameConflict: Port 80 with hostname a.test is already used by listener http of Gateway infra/edge"
        sockets: []
  - object: ListenerSet infra/set-4
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted False ListenersNotValid: The ListenerSet has no valid listener; see the listener conditions"
      - "Programmed False ListenersNotValid: The ListenerSet has no valid listener; see the listener conditions"
    listeners:
      - name: four
        supportedKinds: TCPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False ProtocolConflict: Port 80 is already used by listener http of Gateway infra/edge with a different protocol"
          - "Conflicted True ProtocolConflict: Port 80 is already used by listener http of Gateway infra/edge with a different protocol"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False ProtocolConflict: Port 80 is already used by listener http of Gateway infra/edge with a different protocol"
        sockets: []
  - object: ListenerSet infra/set-5
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted True Accepted: The ListenerSet is accepted"
      - "Programmed True Programmed: The ListenerSet is programmed"
    listeners:
      - name: five
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/[::]:80
  - object: ListenerSet infra/set-6
    generation: 1
    shape: listenerset
    conditions:
      - "Accepted False ListenersNotValid: The ListenerSet has no valid listener; see the listener conditions"
      - "Programmed False ListenersNotValid: The ListenerSet has no valid listener; see the listener conditions"
    listeners:
      - name: six
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted False HostnameConflict: Port 80 with hostname e.test is already used by listener five of ListenerSet infra/set-5"
          - "Conflicted True HostnameConflict: Port 80 with hostname e.test is already used by listener five of ListenerSet infra/set-5"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False HostnameConflict: Port 80 with hostname e.test is already used by listener five of ListenerSet infra/set-5"
        sockets: []
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning ListenerSet infra/set-2 HostnameConflict: Listener two: Port 80 with hostname b.test is already used by listener one of ListenerSet infra/set-1"
  - "Warning ListenerSet infra/set-3 HostnameConflict: Listener three: Port 80 with hostname a.test is already used by listener http of Gateway infra/edge"
  - "Warning ListenerSet infra/set-3 Rejected: The ListenerSet has no valid listener; see the listener conditions"
  - "Warning ListenerSet infra/set-4 ProtocolConflict: Listener four: Port 80 is already used by listener http of Gateway infra/edge with a different protocol"
  - "Warning ListenerSet infra/set-4 Rejected: The ListenerSet has no valid listener; see the listener conditions"
  - "Warning ListenerSet infra/set-6 HostnameConflict: Listener six: Port 80 with hostname e.test is already used by listener five of ListenerSet infra/set-5"
  - "Warning ListenerSet infra/set-6 Rejected: The ListenerSet has no valid listener; see the listener conditions"
