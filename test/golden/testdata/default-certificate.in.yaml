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
kind: Secret
metadata: {name: default, namespace: infra}
type: kubernetes.io/tls
stringData: {tls.crt: CERT names=default.test pair=2, tls.key: KEY pair=2}
---
# Clients who name another host, or none, see the default certificate on the ports 443 and 8443. A listener without a hostname has its own.
kind: Gateway
metadata: {name: edge, namespace: shop}
spec:
  gatewayClassName: lab
  listeners:
    - {name: https, port: 443, protocol: HTTPS, hostname: shop.test, tls: {certificateRefs: [{name: shop}]}}
    - {name: other, port: 8443, protocol: HTTPS, hostname: shop.test, tls: {certificateRefs: [{name: shop}]}}
    - {name: any, port: 9443, protocol: HTTPS, tls: {certificateRefs: [{name: shop}]}}
    - {name: bytes, port: 7443, protocol: TLS, hostname: shop.test, tls: {mode: Passthrough}}
