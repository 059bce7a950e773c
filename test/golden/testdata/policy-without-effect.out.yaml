configuration: {}
statuses:
  - object: TricksterCachePolicy shop/pages
    generation: 1
    shape: policy
    ancestors: []
  - object: TricksterTrafficPolicy shop/office
    generation: 1
    shape: policy
    ancestors: []
events:
  - "Warning TricksterCachePolicy shop/pages NoEffect: spec.targetSelectors[0] matches no HTTPRoute in namespace shop; check its labels"
  - "Warning TricksterTrafficPolicy shop/office NoEffect: spec.ipACL allows every client: list networks in deny, or list them in allow without default: allow"
  - "Warning TricksterTrafficPolicy shop/office NoEffect: spec.targetSelectors[0] matches no HTTPRoute in namespace shop; check its labels"
