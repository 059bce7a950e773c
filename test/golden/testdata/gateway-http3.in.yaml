# HTTP/3 is offered where the class or the Gateway asks for it, TLS 1.3 is allowed and clients reach the UDP port.
defaults: {http3: true}
published: [{type: IPAddress, value: 192.0.2.1}]
ports: [443/TCP, 443/UDP, 444/TCP, 445/TCP, 445/UDP, 446/TCP, 446/UDP]
---
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Secret
metadata: {name: wild, namespace: infra}
type: kubernetes.io/tls
stringData: {tls.crt: CERT names=a.test pair=1, tls.key: KEY pair=1}
---
kind: Gateway
metadata: {name: by-class, namespace: infra}
spec:
  gatewayClassName: lab
  listeners:
    - {name: offered, port: 443, hostname: a.example.com, protocol: HTTPS, tls: {certificateRefs: [{name: wild}]}}
    - {name: unpublished, port: 444, protocol: HTTPS, tls: {certificateRefs: [{name: wild}]}}
    - {name: taken, port: 445, protocol: HTTPS, tls: {certificateRefs: [{name: wild}]}}
    - name: old
      port: 446
      protocol: HTTPS
      tls: {certificateRefs: [{name: wild}], options: {trickstercache.org/max-version: '1.2'}}
---
kind: Gateway
metadata: {name: opted-out, namespace: infra, annotations: {trickstercache.org/http3: 'false'}}
spec:
  gatewayClassName: lab
  listeners:
    - {name: https, port: 443, hostname: b.example.com, protocol: HTTPS, tls: {certificateRefs: [{name: wild}]}}
    - {name: udp, port: 445, protocol: UDP}
---
kind: Gateway
metadata: {name: mistyped, namespace: infra, annotations: {trickstercache.org/http3: 'yes'}}
spec:
  gatewayClassName: lab
  listeners:
    - {name: https, port: 443, hostname: c.example.com, protocol: HTTPS, tls: {certificateRefs: [{name: wild}]}}
