apiVersion: trickstercache.org/v1alpha1
kind: CachePurge
metadata: { name: wrong }
status:
  conditions:
    - type: Complete
      status: 'False'
      reason: Refused
      message: '~ no route in namespace .* serves shop.elsewhere.test'
---
apiVersion: trickstercache.org/v1alpha1
kind: CachePurge
metadata: { name: short }
status:
  conditions: [{ type: Complete, status: 'True', message: '~ marked as stale in 2 replicas' }]
