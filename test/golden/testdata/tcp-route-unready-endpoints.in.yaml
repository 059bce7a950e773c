# Unready addresses keep their TCP relays, but not their UDP sessions.
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: infra}
spec:
  gatewayClassName: lab
  listeners: [{name: tcp, port: 53, protocol: TCP}, {name: udp, port: 53, protocol: UDP}]
---
kind: Service
metadata: {name: dns, namespace: infra}
spec: {ports: [{name: tcp, port: 53}, {name: udp, port: 53, protocol: UDP}]}
---
kind: EndpointSlice
metadata: {name: dns, namespace: infra, labels: {kubernetes.io/service-name: dns}}
addressType: IPv4
ports: [{name: tcp, port: 53}, {name: udp, port: 53, protocol: UDP}]
endpoints:
  - {addresses: [10.0.0.1]}
  - {addresses: [10.0.0.3], conditions: {ready: false, serving: false, terminating: true}}
  - {addresses: [10.0.0.2], conditions: {ready: false, serving: false}}
---
kind: TCPRoute
metadata: {name: dns, namespace: infra}
spec:
  parentRefs: [{name: edge}]
  rules: [{backendRefs: [{name: dns, port: 53}]}]
---
kind: UDPRoute
metadata: {name: dns, namespace: infra}
spec:
  parentRefs: [{name: edge}]
  rules: [{backendRefs: [{name: dns, port: 53}]}]
