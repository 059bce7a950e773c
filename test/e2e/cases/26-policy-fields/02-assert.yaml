apiVersion: trickstercache.org/v1alpha1
kind: TricksterCachePolicy
metadata: { name: shop }
status:
  ancestors:
    - conditions:
        - { type: Accepted, status: 'True' }
        - { type: Effective, status: 'True' }
        - { type: ResolvedRefs, status: 'True' }
