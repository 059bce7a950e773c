configuration: {}
statuses:
  - object: Gateway infra/adds
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed False AddressNotAssigned: The Gateway's Service infra/gateway-address-adds-20ct20v7bk has not been created yet"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned False NotAssigned: The Gateway's Service infra/gateway-address-adds-20ct20v7bk has not been created yet"
    scope: private
    reaches:
      the provider of example.com/scheme: private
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
  - object: Gateway infra/may-override
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed False AddressNotAssigned: The Gateway's Service infra/gateway-address-may-override-09o7wcen5h has not been created yet"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned False NotAssigned: The Gateway's Service infra/gateway-address-may-override-09o7wcen5h has not been created yet"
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
  - object: Gateway infra/not-listed
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed False AddressNotAssigned: spec.infrastructure.annotations: team must be listed in service_annotations of GatewayClass listed"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned False NotAssigned: spec.infrastructure.annotations: team must be listed in service_annotations of GatewayClass listed"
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
  - object: Gateway infra/overrides
    generation: 1
    shape: gateway
    conditions:
      - "Accepted True Accepted: The Gateway is accepted"
      - "Programmed False AddressNotAssigned: spec.infrastructure.annotations: example.com/scheme must be listed in service_annotations of GatewayClass usual"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
      - "AddressesAssigned False NotAssigned: spec.infrastructure.annotations: example.com/scheme must be listed in service_annotations of GatewayClass usual"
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
  - object: GatewayClass listed
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: GatewayClass usual
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
infrastructure:
  - gateway:
      kind: Gateway
      namespace: infra
      name: adds
      uid: ""
    labels: {}
    annotations:
      team: shop
      external-dns.alpha.kubernetes.io/hostname: bank.test
    service:
      namespace: infra
      name: gateway-address-adds-20ct20v7bk
      selector:
        app: gateway
      ports:
        - protocol: TCP
          port: 80
          targetPort: 22469
      annotations:
        example.com/scheme: internal
        team: shop
      spec:
        type: LoadBalancer
        externalTrafficPolicy: Local
        loadBalancerClass: example.com/nlb
        loadBalancerSourceRanges:
          - 10.0.0.0/8
        ipFamilies:
          - IPv4
          - IPv6
        ipFamilyPolicy: PreferDualStack
  - gateway:
      kind: Gateway
      namespace: infra
      name: may-override
      uid: ""
    labels: {}
    annotations:
      example.com/scheme: public
    service:
      namespace: infra
      name: gateway-address-may-override-09o7wcen5h
      selector:
        app: gateway
      ports:
        - protocol: TCP
          port: 80
          targetPort: 25156
      annotations:
        example.com/scheme: public
      spec:
        type: LoadBalancer
        externalTrafficPolicy: Local
        loadBalancerClass: example.com/nlb
        loadBalancerSourceRanges:
          - 10.0.0.0/8
        ipFamilies:
          - IPv4
          - IPv6
        ipFamilyPolicy: PreferDualStack
  - gateway:
      kind: Gateway
      namespace: infra
      name: not-listed
      uid: ""
    labels: {}
    annotations:
      team: shop
  - gateway:
      kind: Gateway
      namespace: infra
      name: overrides
      uid: ""
    labels: {}
    annotations:
      example.com/scheme: public
events:
  - "Warning Gateway infra/adds AddressNotAssigned: The Gateway's Service infra/gateway-address-adds-20ct20v7bk has not been created yet"
  - "Warning Gateway infra/adds Rejected: Annotation external-dns.alpha.kubernetes.io/hostname is not put on the Service unless service_annotations of the GatewayClass lists it"
  - "Warning Gateway infra/may-override AddressNotAssigned: The Gateway's Service infra/gateway-address-may-override-09o7wcen5h has not been created yet"
  - "Warning Gateway infra/may-override Rejected: Annotation metallb.io/loadBalancerIPs of the published Service is not inherited, because it may identify one load balancer. If it restricts access or selects a private address, set an equivalent in spec.infrastructure.annotations"
  - "Warning Gateway infra/not-listed AddressNotAssigned: spec.infrastructure.annotations: team must be listed in service_annotations of GatewayClass listed"
  - "Warning Gateway infra/overrides AddressNotAssigned: spec.infrastructure.annotations: example.com/scheme must be listed in service_annotations of GatewayClass usual"
  - "Normal GatewayClass /listed Accepted: The GatewayClass is accepted by this controller"
  - "Normal GatewayClass /usual Accepted: The GatewayClass is accepted by this controller"
