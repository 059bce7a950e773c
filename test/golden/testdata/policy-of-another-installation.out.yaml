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
    ancestors: []
events:
  - "Normal GatewayClass /lab Accepted: The GatewayClass is accepted by this controller"
