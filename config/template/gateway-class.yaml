# Your changes to this class, such as spec.parametersRef.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: trickster }
