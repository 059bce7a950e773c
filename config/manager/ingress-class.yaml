apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: trickster
spec:
  controller: trickstercache.org/gateway-controller
