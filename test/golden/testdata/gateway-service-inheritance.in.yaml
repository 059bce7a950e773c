# The Service of a Gateway has the restrictions of the published Service, and the annotations that its class allows.
ports: [80/TCP]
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
kind: ConfigMap
metadata: {name: usual, namespace: infra}
data: {addressing: service}
---
kind: GatewayClass
metadata: {name: usual}
spec:
  controllerName: trickstercache.org/gateway-controller
  parametersRef: {group: '', kind: ConfigMap, name: usual, namespace: infra}
---
kind: ConfigMap
metadata: {name: listed, namespace: infra}
data: {addressing: service, service_annotations: 'example.com/*'}
---
kind: GatewayClass
metadata: {name: listed}
spec:
  controllerName: trickstercache.org/gateway-controller
  parametersRef: {group: '', kind: ConfigMap, name: listed, namespace: infra}
---
kind: Gateway
metadata: {name: adds, namespace: infra}
spec:
  gatewayClassName: usual
  infrastructure: {annotations: {team: shop, external-dns.alpha.kubernetes.io/hostname: bank.test}}
  listeners: [{name: http, port: 80, protocol: HTTP, hostname: adds.test}]
---
kind: Gateway
metadata: {name: overrides, namespace: infra}
spec:
  gatewayClassName: usual
  infrastructure: {annotations: {example.com/scheme: public}}
  listeners: [{name: http, port: 80, protocol: HTTP, hostname: overrides.test}]
---
kind: Gateway
metadata: {name: may-override, namespace: infra}
spec:
  gatewayClassName: listed
  infrastructure: {annotations: {example.com/scheme: public}}
  listeners: [{name: http, port: 80, protocol: HTTP, hostname: may-override.test}]
---
kind: Gateway
metadata: {name: not-listed, namespace: infra}
spec:
  gatewayClassName: listed
  infrastructure: {annotations: {team: shop}}
  listeners: [{name: http, port: 80, protocol: HTTP, hostname: not-listed.test}]
