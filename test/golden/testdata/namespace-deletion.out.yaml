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
            - Gateway/ingress:/trickster/http
          application:
            type: http
            virtualHosts:
              - tcp/[::]:80|*|old.test
              - tcp/[::]:80|*|shop.test
    - key: tcp/[::]:8080
      address: "::"
      port: 8080
      transport: tcp
      protocol: http
      servers:
        - hostname: api.test
          listeners:
            - Gateway/new/edge/http
          application:
            type: http
            virtualHosts: []
  virtualHosts:
    - key: tcp/[::]:80|*|old.test
      hostname: old.test
      routes:
        - HTTPRoute/old/ingress:web:1@Gateway/ingress:/trickster
    - key: tcp/[::]:80|*|shop.test
      hostname: shop.test
      routes:
        - HTTPRoute/new/ingress:web@Gateway/ingress:/trickster
  routes:
    - key: HTTPRoute/new/ingress:web@Gateway/ingress:/trickster
      kind: HTTPRoute
      namespace: new
      name: ingress:web
      createdAt: 1769904005000
      rules:
        - index: 0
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
              upstream: Service/new/web/80
          timeouts: {}
    - key: HTTPRoute/old/ingress:web:1@Gateway/ingress:/trickster
      kind: HTTPRoute
      namespace: old
      name: ingress:web:1
      createdAt: 8640000000000000
      rules:
        - index: 0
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
              upstream: Service/old/web/80
          timeouts: {}
  upstreams:
    - key: Service/new/web/80
      protocol: http
      endpoints: []
    - key: Service/old/web/80
      protocol: http
      endpoints: []
statuses:
  - object: Gateway new/edge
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
          - tcp/[::]:8080
    attachedListenerSets: 0
  - object: Gateway old/edge
    generation: 1
    shape: gateway
    conditions:
      - "Accepted False ListenersNotValid: The Gateway has no valid listener; see the listener conditions"
      - "Programmed False Invalid: The Gateway is not served; see its Accepted condition"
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
          - "Accepted False HostnameConflict: Port 8080 with hostname api.test is already used by listener http of Gateway new/edge"
          - "Conflicted True HostnameConflict: Port 8080 with hostname api.test is already used by listener http of Gateway new/edge"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False HostnameConflict: Port 8080 with hostname api.test is already used by listener http of Gateway new/edge"
        sockets: []
    attachedListenerSets: 0
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: Ingress new/web
    generation: 1
    shape: ingress
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    conditions:
      - "Accepted True Accepted: The route is accepted"
      - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
  - object: Ingress old/web
    generation: 1
    shape: ingress
    addresses:
      - type: IPAddress
        value: 192.0.2.1
    conditions:
      - "Accepted False HostnameConflict: Hostname shop.test belongs to routes in namespace new"
      - "ResolvedRefs True ResolvedRefs: All references of the route are resolved"
events:
  - "Warning Gateway old/edge HostnameConflict: Listener http: Port 8080 with hostname api.test is already used by listener http of Gateway new/edge"
  - "Warning Gateway old/edge Rejected: The Gateway has no valid listener; see the listener conditions"
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning Ingress old/web HostnameConflict: Hostname shop.test belongs to routes in namespace new"
