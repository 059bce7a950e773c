apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: origin }
status:
  ancestors:
    - ancestorRef: { kind: Service, name: origin }
      conditions: [{ type: Accepted, status: 'True' }, { type: Effective, status: 'True' }]
