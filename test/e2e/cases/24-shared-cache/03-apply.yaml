apiVersion: trickstercache.org/v1alpha1
kind: CachePurge
metadata: { name: release }
spec:
  tags: [product-7]
