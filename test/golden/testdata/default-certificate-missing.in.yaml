defaultCertificate: infra/default
---
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Secret
metadata: {name: shop, namespace: shop}
type: kubernetes.io/tls
stringData: {tls.crt: CERT names=shop.test pair=1, tls.key: KEY pair=1}
---
kind: Gateway
metadata: {name: edge, namespace: shop}
spec:
  gatewayClassName: lab
  listeners:
    - {name: https, port: 443, protocol: HTTPS, hostname: shop.test, tls: {certificateRefs: [{name: shop}]}}
