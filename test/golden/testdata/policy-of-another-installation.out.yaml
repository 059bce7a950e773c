configuration: {}
statuses:
  - object: GatewayClass lab
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: TricksterCachePolicy shop/cache
    generation: 1
    shape: policy
    ancestors: []
  - object: TricksterTrafficPolicy shop/office
    generation: 1
    shape: policy
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: HTTPRoute
          namespace: shop
          name: missing
        controllerName: trickstercache.org/gateway-controller
        conditions:
          - "Accepted False TargetNotFound: HTTPRoute shop/missing in spec.targetRefs does not exist"
          - "Effective False NotAccepted: The policy is not in effect; see its Accepted condition"
          - "ResolvedRefs True ResolvedRefs: All references of the policy are resolved"
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
  - "Warning TricksterTrafficPolicy shop/office TargetNotFound: HTTPRoute shop/missing in spec.targetRefs does not exist"
