# A pod port that two Services lead to is closed, and both get a new one. A listener on the shared address does not get
# a port that the Service of a Gateway leads to.
ports: [80/TCP]
---
kind: GatewayClass
metadata: {name: shared}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: GatewayClass
metadata: {name: dedicated}
spec:
  controllerName: trickstercache.org/gateway-controller
  parametersRef: {group: '', kind: ConfigMap, namespace: infra, name: dedicated}
---
kind: ConfigMap
metadata: {name: dedicated, namespace: infra}
data: {addressing: service}
---
kind: Service
metadata: {name: edge, namespace: infra}
spec: {type: LoadBalancer, selector: {app: trickster-gateway}, ports: [{port: 80}]}
---
kind: Gateway
metadata: {name: public, namespace: shop}
spec:
  gatewayClassName: dedicated
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
kind: Service
metadata: {name: gateway-address-public-0wseih3z2v, namespace: infra}
spec: {type: LoadBalancer, ports: [{port: 80, targetPort: 10000}]}
status: {loadBalancer: {ingress: [{ip: 198.51.100.7}]}}
---
kind: Gateway
metadata: {name: internal, namespace: shop}
spec:
  gatewayClassName: dedicated
  listeners:
    - {name: http, port: 80, protocol: HTTP}
    - {name: admin, port: 81, protocol: HTTP}
---
kind: Service
metadata: {name: gateway-address-internal-1oz975ivpm, namespace: infra}
spec:
  type: LoadBalancer
  ports:
    - {name: tcp-80, port: 80, targetPort: 10000}
    - {name: tcp-81, port: 81, targetPort: 10001}
status: {loadBalancer: {ingress: [{ip: 10.0.0.7}]}}
---
kind: Gateway
metadata: {name: hive, namespace: data}
spec:
  gatewayClassName: shared
  listeners:
    - {name: taken, port: 10001, protocol: TCP}
    - {name: other-transport, port: 10001, protocol: UDP}
