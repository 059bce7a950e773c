apiVersion: trickstercache.org/v1alpha1
kind: CachePurge
metadata: { name: release }
status:
  conditions: [{ type: Complete, status: 'True', message: '~ in 2 replicas' }]
