configuration: {}
statuses:
  - object: GatewayClass plain
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: TricksterFilter shop/never-parsed
    generation: 1
    shape: filter
    conditions:
      - "Accepted False FiltersDisabled: No class has the parameter filters: true"
events:
  - "Normal GatewayClass /plain Accepted: The GatewayClass is accepted by this controller"
