apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: shop, namespace: shop }
spec:
  gatewayClassName: trickster
  listeners:
    - { name: http, port: 8480, protocol: HTTP }
