# Only the upstream of a stream has the name, with which its sessions outlive a changed DNS response.
allowsExternalNames: true
---
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: infra}
spec:
  gatewayClassName: lab
  listeners: [{name: sql, port: 5432, protocol: TCP}]
---
kind: Service
metadata: {name: reader, namespace: infra}
spec: {type: ExternalName, externalName: reader.example.com, ports: [{port: 5432}]}
---
kind: TCPRoute
metadata: {name: sql, namespace: infra}
spec:
  parentRefs: [{name: edge}]
  rules: [{backendRefs: [{name: reader, port: 5432}]}]
