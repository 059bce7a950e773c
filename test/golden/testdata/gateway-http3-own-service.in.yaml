# The Gateway's Service gets a UDP port that leads to the pod port of TCP. HTTP/3 is offered once the Service has it.
defaults: {addressing: service}
published: [{type: IPAddress, value: 192.0.2.1}]
ports: [80/TCP]
---
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Secret
metadata: {name: wild, namespace: shop}
type: kubernetes.io/tls
stringData: {tls.crt: CERT names=a.test pair=1, tls.key: KEY pair=1}
---
kind: Service
metadata: {name: edge, namespace: infra}
spec: {type: LoadBalancer, selector: {app: trickster-gateway}, ports: [{port: 80}]}
---
kind: Gateway
metadata: {name: served, namespace: shop, annotations: {trickstercache.org/http3: 'true'}}
spec:
  gatewayClassName: lab
  listeners:
    - {name: ready, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: wild}]}}
    - {name: pending, port: 8443, protocol: HTTPS, tls: {certificateRefs: [{name: wild}]}}
---
kind: Service
metadata:
  name: gateway-address-served-23l8gy8cmn
  namespace: infra
  annotations: {trickstercache.org/address-of: shop/served}
spec:
  type: LoadBalancer
  ports:
    - {name: tcp-443, port: 443, targetPort: 10000}
    - {name: udp-443, port: 443, protocol: UDP, targetPort: 10000}
    - {name: tcp-8443, port: 8443, targetPort: 10001}
status: {loadBalancer: {ingress: [{ip: 198.51.100.7}]}}
