apiVersion: trickstercache.org/v1alpha1
kind: AddressPool
metadata: { name: loopback }
spec:
  addresses: [127.0.0.1]
