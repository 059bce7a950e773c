# An older CRD let these through.
invalid: true
---
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
# Nobody wins.
kind: Gateway
metadata: {name: edge, namespace: infra}
spec:
  gatewayClassName: lab
  listeners:
    - {name: a, port: 8080, protocol: HTTP}
    - {name: b, port: 8080, protocol: TCP}
    - {name: c, port: 80, protocol: HTTP, hostname: a.test}
    - {name: d, port: 80, protocol: HTTP, hostname: a.test}
    - {name: e, port: 80, protocol: HTTP, hostname: b.test}
    - {name: f, port: 443, protocol: HTTP}
    - {name: g, port: 443, protocol: HTTPS, hostname: g.test, tls: {certificateRefs: [{name: cert}]}}
    - {name: h, port: 9000, protocol: TCP}
    - {name: i, port: 9000, protocol: TCP}
    # One number is a TCP and a UDP port.
    - {name: j, port: 53, protocol: TCP}
    - {name: k, port: 53, protocol: UDP}
    # HTTPS and TLS share a port, but not a hostname.
    - {name: l, port: 8443, protocol: HTTPS, hostname: l.test, tls: {certificateRefs: [{name: cert}]}}
    - {name: m, port: 8443, protocol: TLS, hostname: m.test, tls: {mode: Passthrough}}
    - {name: "n", port: 8443, protocol: TLS, hostname: n.test, tls: {mode: Passthrough}}
    - {name: o, port: 8443, protocol: HTTPS, hostname: n.test, tls: {certificateRefs: [{name: cert}]}}
---
kind: Gateway
metadata: {name: nothing-left, namespace: infra, creationTimestamp: '2026-02-01T00:00:00Z'}
spec:
  gatewayClassName: lab
  listeners:
    - {name: a, port: 81, protocol: HTTP}
    - {name: b, port: 81, protocol: HTTP}
---
kind: Secret
metadata: {name: cert, namespace: infra}
stringData: {tls.crt: CERT names=g.test pair=1, tls.key: KEY pair=1}
