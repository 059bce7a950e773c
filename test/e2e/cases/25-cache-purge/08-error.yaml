# Its time is over.
apiVersion: trickstercache.org/v1alpha1
kind: CachePurge
metadata: { name: short }
