# The endpoint is the demo backend that examples/standalone.yaml starts.
apiVersion: v1
kind: Service
metadata:
  name: shop
  namespace: shop
  annotations:
    trickstercache.org/endpoint: 127.0.0.1:8491
spec:
  ports: [{ name: http, port: 80 }]
