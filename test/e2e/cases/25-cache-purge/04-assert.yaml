apiVersion: trickstercache.org/v1alpha1
kind: CachePurge
metadata: { name: release }
status:
  conditions:
    - type: Complete
      status: 'True'
      reason: Purged
      message: 2 stored responses removed in 2 replicas.
  replicas:
    - { name: '~ ^trickster-gateway-', result: Purged, objects: 1 }
    - { name: '~ ^trickster-gateway-', result: Purged, objects: 1 }
