# The host of somebody else.
apiVersion: trickstercache.org/v1alpha1
kind: CachePurge
metadata: { name: wrong }
spec:
  urls: ['http://shop.${CASE}.test/page', 'http://shop.elsewhere.test/']
---
apiVersion: trickstercache.org/v1alpha1
kind: CachePurge
metadata: { name: short }
spec:
  everything: true
  soft: true
  ttlSecondsAfterFinished: 5
