# Two Gateways as they arrive from another implementation, with only the class changed.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: external }
spec:
  gatewayClassName: trickster
  listeners: [{ name: http, port: 80, protocol: HTTP }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: internal }
spec:
  gatewayClassName: trickster
  infrastructure: { annotations: { service.beta.kubernetes.io/aws-load-balancer-scheme: internal } }
  listeners: [{ name: http, port: 80, protocol: HTTP }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: admin }
spec:
  parentRefs: [{ name: internal }]
  hostnames: [admin.example.test]
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: shop }
spec:
  parentRefs: [{ name: external }]
  hostnames: [shop.example.test]
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
