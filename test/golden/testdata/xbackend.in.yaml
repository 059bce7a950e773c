# GEP-4894, with CA certificates from a ClusterTrustBundle (GEP-5075).
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: shop}
spec: {gatewayClassName: lab, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
kind: Secret
metadata: {name: client, namespace: shop}
type: kubernetes.io/tls
stringData: {tls.crt: CERT names=a.test pair=1, tls.key: KEY pair=1}
---
kind: ClusterTrustBundle
metadata: {name: partners}
spec: {trustBundle: CA partners}
---
kind: XBackend
metadata: {name: external, namespace: shop}
spec: {type: ExternalHostname, externalHostname: {hostname: api.example.com}, port: {number: 443}, protocol: HTTP2, tls: {mode: ClientAndServer, clientCertificateRef: {name: client}, validation: {hostname: api.example.com, caCertificateRefs: [{group: certificates.k8s.io, kind: ClusterTrustBundle, name: partners}]}}}
---
kind: XBackend
metadata: {name: pods, namespace: shop}
spec: {type: EndpointSelector, endpointSelector: {matchLabels: {app: shop}}, port: {number: 8080}, sessionPersistence: {cookie: {name: basket}}}
---
kind: XBackend
metadata: {name: former, namespace: shop}
spec: {type: ExternalHostname, externalHostname: {hostname: old.example.com}, port: {name: http, port: 80}}
---
kind: XBackend
metadata: {name: in-cluster, namespace: shop}
spec: {type: ExternalHostname, externalHostname: {hostname: internal.bank.svc}, port: {number: 443}}
---
kind: XBackend
metadata: {name: no-ca, namespace: shop}
spec: {type: ExternalHostname, externalHostname: {hostname: api.example.com}, port: {number: 443}, tls: {mode: ServerOnly, validation: {hostname: api.example.com, caCertificateRefs: [{group: certificates.k8s.io, kind: ClusterTrustBundle, name: gone}]}}}
---
kind: XBackend
metadata: {name: foreign, namespace: bank}
spec: {type: ExternalHostname, externalHostname: {hostname: api.example.com}, port: {number: 443}}
---
kind: HTTPRoute
metadata: {name: shop, namespace: shop}
spec:
  parentRefs: [{name: edge}]
  rules:
    - {matches: [{path: {value: /external}}], backendRefs: [{group: gateway.networking.x-k8s.io, kind: XBackend, name: external}]}
    - {matches: [{path: {value: /pods}}], backendRefs: [{group: gateway.networking.x-k8s.io, kind: XBackend, name: pods}]}
    - {matches: [{path: {value: /former}}], backendRefs: [{group: gateway.networking.x-k8s.io, kind: XBackend, name: former}]}
    - {matches: [{path: {value: /in-cluster}}], backendRefs: [{group: gateway.networking.x-k8s.io, kind: XBackend, name: in-cluster}]}
    - {matches: [{path: {value: /no-ca}}], backendRefs: [{group: gateway.networking.x-k8s.io, kind: XBackend, name: no-ca}]}
    - {matches: [{path: {value: /foreign}}], backendRefs: [{group: gateway.networking.x-k8s.io, kind: XBackend, name: foreign, namespace: bank}]}
