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
            - Gateway/shop/edge/http
          application:
            type: http
            virtualHosts: []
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
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: TricksterTrafficPolicy shop/allowed-granted
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective False NotClaimed: No route served by this controller uses Gateway shop/edge; check spec.targetRefs"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/allowed-own
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective False NotClaimed: No route served by this controller uses Gateway shop/edge; check spec.targetRefs"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/allowed-public
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted True Accepted: The policy is accepted"
          - "Effective False NotClaimed: No route served by this controller uses Gateway shop/edge; check spec.targetRefs"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
  - object: TricksterTrafficPolicy shop/refused-alias
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: spec.mirror.url: Service shop/alias is of type ExternalName: use the external name in the URL"
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs False RefNotFound: spec.mirror.url: Service shop/alias is of type ExternalName: use the external name in the URL"
  - object: TricksterTrafficPolicy shop/refused-lookalike
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: spec.mirror.url: no ReferenceGrant in namespace b permits Service b/a"
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs False RefNotFound: spec.mirror.url: no ReferenceGrant in namespace b permits Service b/a"
  - object: TricksterTrafficPolicy shop/refused-mirror
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: spec.mirror.url: no ReferenceGrant in namespace bank permits Service bank/internal"
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs False RefNotFound: spec.mirror.url: no ReferenceGrant in namespace bank permits Service bank/internal"
  - object: TricksterTrafficPolicy shop/refused-pod
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: spec.authentication.service.url: no ReferenceGrant in namespace bank permits Service bank/internal"
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs False RefNotFound: spec.authentication.service.url: no ReferenceGrant in namespace bank permits Service bank/internal"
  - object: TricksterTrafficPolicy shop/refused-short
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: shop
          name: edge
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False Invalid: spec.authentication.service.url: no ReferenceGrant in namespace bank permits Service bank/internal"
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs False RefNotFound: spec.authentication.service.url: no ReferenceGrant in namespace bank permits Service bank/internal"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning TricksterTrafficPolicy shop/refused-alias Invalid: spec.mirror.url: Service shop/alias is of type ExternalName: use the external name in the URL"
  - "Warning TricksterTrafficPolicy shop/refused-lookalike Invalid: spec.mirror.url: no ReferenceGrant in namespace b permits Service b/a"
  - "Warning TricksterTrafficPolicy shop/refused-mirror Invalid: spec.mirror.url: no ReferenceGrant in namespace bank permits Service bank/internal"
  - "Warning TricksterTrafficPolicy shop/refused-pod Invalid: spec.authentication.service.url: no ReferenceGrant in namespace bank permits Service bank/internal"
  - "Warning TricksterTrafficPolicy shop/refused-short Invalid: spec.authentication.service.url: no ReferenceGrant in namespace bank permits Service bank/internal"
