configuration:
  listeners:
    - key: tcp/127.9.0.1:80
      address: 127.9.0.1
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/a-adopted/http
          application:
            type: http
            virtualHosts: []
    - key: tcp/127.9.0.2:80
      address: 127.9.0.2
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/b-auto/http
          application:
            type: http
            virtualHosts: []
    - key: tcp/127.9.0.3:80
      address: 127.9.0.3
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/f-empty-value/http
          application:
            type: http
            virtualHosts: []
    - key: tcp/127.9.1.1:80
      address: 127.9.1.1
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/d-unusable/http
          application:
            type: http
            virtualHosts: []
    - key: tcp/127.9.1.2:80
      address: 127.9.1.2
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/c-static/http
          application:
            type: http
            virtualHosts: []
    - key: tcp/127.9.1.2:8484
      address: 127.9.1.2
      port: 8484
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/c-static/alt
          application:
            type: http
            virtualHosts: []
    - key: tcp/[fd00::1]:80
      address: fd00::1
      port: 80
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/c-static/http
          application:
            type: http
            virtualHosts: []
    - key: tcp/[fd00::1]:8484
      address: fd00::1
      port: 8484
      transport: tcp
      protocol: http
      servers:
        - hostname: ""
          listeners:
            - Gateway/infra/c-static/alt
          application:
            type: http
            virtualHosts: []
statuses:
  - object: Gateway infra/a-adopted
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    scope: private
    addresses:
      - type: IPAddress
        value: 127.9.0.1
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
          - tcp/127.9.0.1:80
    attachedListenerSets: 0
  - object: Gateway infra/b-auto
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    scope: private
    addresses:
      - type: IPAddress
        value: 127.9.0.2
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
          - tcp/127.9.0.2:80
    attachedListenerSets: 0
  - object: Gateway infra/c-static
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    scope: private
    addresses:
      - type: IPAddress
        value: 127.9.1.2
      - type: IPAddress
        value: fd00::1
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
          - tcp/127.9.1.2:80
          - tcp/[fd00::1]:80
      - name: alt
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed True Programmed: The listener is programmed"
        sockets:
          - tcp/127.9.1.2:8484
          - tcp/[fd00::1]:8484
    attachedListenerSets: 0
  - object: Gateway infra/d-unusable
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed False AddressNotUsable: spec.addresses: 203.0.113.1 is already in use or not in an AddressPool available to the Gateway"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned False PartiallyAssigned: spec.addresses: 203.0.113.1 is already in use or not in an AddressPool available to the Gateway"
    scope: dedicated
    addresses:
      - type: IPAddress
        value: 127.9.1.1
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
          - tcp/127.9.1.1:80
    attachedListenerSets: 0
  - object: Gateway infra/e-taken
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed False AddressNotUsable: spec.addresses: 127.9.1.2 is already in use or not in an AddressPool available to the Gateway"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned False NotAssigned: spec.addresses: 127.9.1.2 is already in use or not in an AddressPool available to the Gateway"
    scope: private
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
  - object: Gateway infra/f-empty-value
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed True Programmed: The Gateway is programmed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned True AddressesAssigned: The Gateway has its addresses"
    scope: private
    addresses:
      - type: IPAddress
        value: 127.9.0.3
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
          - tcp/127.9.0.3:80
    attachedListenerSets: 0
  - object: Gateway infra/g-hostname
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed False AddressNotAssigned: spec.addresses: no address of type Hostname can be assigned"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned False NotAssigned: spec.addresses: no address of type Hostname can be assigned"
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
  - object: Gateway outside/h-nothing-left
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed False AddressNotAssigned: No AddressPool has a free address for the Gateway; add addresses to a pool"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned False NotAssigned: No AddressPool has a free address for the Gateway; add addresses to a pool"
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
  - object: GatewayClass pooled
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
events:
  - "Warning Gateway infra/d-unusable AddressNotUsable: spec.addresses: 203.0.113.1 is already in use or not in an AddressPool available to the Gateway"
  - "Warning Gateway infra/e-taken AddressNotUsable: spec.addresses: 127.9.1.2 is already in use or not in an AddressPool available to the Gateway"
  - "Warning Gateway infra/g-hostname AddressNotAssigned: spec.addresses: no address of type Hostname can be assigned"
  - "Warning Gateway outside/h-nothing-left AddressNotAssigned: No AddressPool has a free address for the Gateway; add addresses to a pool"
  - "Normal GatewayClass /pooled Accepted: The GatewayClass is accepted by this controller"
