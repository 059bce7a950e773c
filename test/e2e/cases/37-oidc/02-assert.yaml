apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: login }
status:
  ancestors:
    - conditions:
        - { type: Accepted, status: 'True' }
        - { type: Effective, status: 'True' }
        - { type: ResolvedRefs, status: 'True' }
