apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: trickster
spec:
  controllerName: trickstercache.org/gateway-controller
---
# Each Gateway of this class gets a LoadBalancer Service, and so an address, of its own.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: trickster-dedicated
spec:
  controllerName: trickstercache.org/gateway-controller
  parametersRef:
    group: ''
    kind: ConfigMap
    namespace: trickster-gateway
    name: trickster-dedicated-class
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: trickster-dedicated-class
data:
  addressing: service
