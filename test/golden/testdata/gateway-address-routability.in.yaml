# GEP-5093. An entry that cannot be satisfied never gets an address of another scope.
invalid: true
ports: [80/TCP]
---
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Service
metadata:
  name: edge
  namespace: infra
  annotations:
    example.com/scheme: internal
    external-dns.alpha.kubernetes.io/hostname: edge.test
    metallb.io/loadBalancerIPs: 192.0.2.1
spec:
  type: LoadBalancer
  clusterIP: 10.96.0.5
  selector: {app: gateway}
  ports: [{port: 80}]
  externalTrafficPolicy: Local
  loadBalancerClass: example.com/nlb
  loadBalancerSourceRanges: [10.0.0.0/8]
  ipFamilies: [IPv4, IPv6]
  ipFamilyPolicy: PreferDualStack
---
kind: Gateway
metadata: {name: internal, namespace: infra}
spec:
  gatewayClassName: lab
  addresses: [{routability: Cluster}]
  listeners: [{name: http, port: 80, protocol: HTTP, hostname: internal.test}]
---
kind: Gateway
metadata: {name: both, namespace: infra}
spec:
  gatewayClassName: lab
  addresses: [{routability: ''}, {routability: Cluster}]
  listeners: [{name: http, port: 80, protocol: HTTP, hostname: both.test}]
---
kind: Gateway
metadata: {name: partly, namespace: infra}
spec:
  gatewayClassName: lab
  addresses: [{}, {routability: Cluster, value: 10.96.9.9}]
  listeners: [{name: http, port: 80, protocol: HTTP, hostname: partly.test}]
---
kind: Gateway
metadata: {name: sentinel, namespace: infra}
spec:
  gatewayClassName: lab
  addresses: [{routability: testing.x-k8s.io/sentinel}]
  listeners: [{name: http, port: 80, protocol: HTTP, hostname: sentinel.test}]
---
kind: Gateway
metadata: {name: other-scope, namespace: infra}
spec:
  gatewayClassName: lab
  addresses: [{routability: example.com/vpn}]
  listeners: [{name: http, port: 80, protocol: HTTP, hostname: other-scope.test}]
---
kind: Gateway
metadata: {name: unknown-field, namespace: infra}
spec:
  gatewayClassName: lab
  addresses: [{audience: staff}]
  listeners: [{name: http, port: 80, protocol: HTTP, hostname: unknown-field.test}]
