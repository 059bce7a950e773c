# An older CRD let these through.
invalid: true
---
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: infra}
spec:
  gatewayClassName: lab
  listeners:
    - {name: no-tls, port: 443, protocol: HTTPS, hostname: a.test}
    - {name: passthrough, port: 443, protocol: HTTPS, hostname: b.test, tls: {mode: Passthrough}}
    - {name: no-certificate, port: 443, protocol: HTTPS, hostname: c.test, tls: {mode: Terminate}}
    - {name: options, port: 443, protocol: HTTPS, hostname: d.test, tls: {certificateRefs: [{name: cert}], options: {example.net/min-version: '1.3'}}}
    - {name: alpn, port: 443, protocol: HTTPS, hostname: f.test, tls: {certificateRefs: [{name: cert}], options: {trickstercache.org/alpn: postgresql}}}
    - {name: empty-alpn, port: 5432, protocol: TLS, tls: {mode: Terminate, certificateRefs: [{name: cert}], options: {trickstercache.org/alpn: 'a,'}}}
    - {name: http-with-tls, port: 80, protocol: HTTP, tls: {certificateRefs: [{name: cert}]}}
    - {name: good, port: 443, protocol: HTTPS, hostname: e.test, tls: {certificateRefs: [{name: cert}]}}
---
kind: Secret
metadata: {name: cert, namespace: infra}
stringData: {tls.crt: CERT names=e.test pair=1, tls.key: KEY pair=1}
