# Each Gateway has a Service of its own: the same port leads each to another one of the pod. A port is served once the
# Service has it, and what it leads to stays.
defaults: {addressing: service}
published: [{type: IPAddress, value: 192.0.2.1}]
ports: [80/TCP]
---
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Service
metadata: {name: edge, namespace: infra}
spec: {type: LoadBalancer, selector: {app: trickster-gateway}, ports: [{port: 80}]}
---
kind: Gateway
metadata: {name: served, namespace: shop}
spec:
  gatewayClassName: lab
  infrastructure: {annotations: {example.com/scheme: internal}}
  listeners:
    - {name: http, port: 80, protocol: HTTP}
    - {name: new, port: 8484, protocol: HTTP}
    - {name: dns, port: 53, protocol: UDP}
---
kind: Service
metadata:
  name: gateway-address-served-23l8gy8cmn
  namespace: infra
  annotations: {trickstercache.org/address-of: shop/served, example.com/scheme: internal}
spec:
  type: LoadBalancer
  ports:
    - {name: tcp-80, port: 80, targetPort: 10007}
    - {name: udp-53, port: 53, protocol: UDP, targetPort: 10001}
status: {loadBalancer: {ingress: [{ip: 198.51.100.7}]}}
---
kind: Gateway
metadata: {name: begun, namespace: shop}
spec:
  gatewayClassName: lab
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
# Its Gateway is gone.
kind: Service
metadata:
  name: gateway-address-left-110zj1ylxn
  namespace: infra
  annotations: {trickstercache.org/address-of: shop/left}
spec: {type: LoadBalancer, selector: {app: trickster-gateway}, ports: [{port: 80, targetPort: 10000}]}
---
# Its Gateway is there, but its class is not: the address must not be lost.
kind: Gateway
metadata: {name: waiting, namespace: shop}
spec:
  gatewayClassName: soon
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
kind: Service
metadata:
  name: gateway-address-waiting-1wt2axo73i
  namespace: infra
  annotations: {trickstercache.org/address-of: shop/waiting}
spec: {type: LoadBalancer, selector: {app: trickster-gateway}, ports: [{port: 80, targetPort: 10002}]}
