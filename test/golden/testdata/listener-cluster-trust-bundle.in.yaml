# GEP-5075: clients are validated against a ClusterTrustBundle, and refused while it is missing.
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Secret
metadata: {name: client, namespace: shop}
type: kubernetes.io/tls
stringData: {tls.crt: CERT names=a.test pair=1, tls.key: KEY pair=1}
---
kind: ClusterTrustBundle
metadata: {name: staff}
spec: {trustBundle: CA staff}
---
kind: Gateway
metadata: {name: staff, namespace: shop}
spec:
  gatewayClassName: lab
  tls: {frontend: {default: {validation: {caCertificateRefs: [{group: certificates.k8s.io, kind: ClusterTrustBundle, name: staff}]}}}}
  listeners: [{name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: client}]}}]
---
kind: Gateway
metadata: {name: gone, namespace: shop}
spec:
  gatewayClassName: lab
  tls: {frontend: {default: {validation: {caCertificateRefs: [{group: certificates.k8s.io, kind: ClusterTrustBundle, name: gone}]}}}}
  listeners: [{name: https, port: 8443, protocol: HTTPS, tls: {certificateRefs: [{name: client}]}}]
