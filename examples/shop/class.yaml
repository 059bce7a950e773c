# The sample application of the guides, for standalone mode (docs/getting-started/sample-application.md).
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: trickster }
spec:
  controllerName: trickstercache.org/gateway-controller
