kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: infra}
spec:
  gatewayClassName: lab
  listeners: [{name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}]
---
kind: Service
metadata: {name: v1, namespace: infra}
spec: {ports: [{port: 80}]}
---
kind: HTTPRoute
metadata: {name: shop, namespace: infra}
spec:
  parentRefs: [{name: edge}]
  rules:
    - backendRefs:
        - {name: named-ports, port: 80}
        - {name: named-ports, port: 81}
        - {name: dual-stack, port: 80}
        - {name: ipv6-only, port: 80}
        - {name: leaving, port: 80}
        - {name: nothing, port: 80}
        - {name: tcp-and-udp, port: 53}
        - {name: headless, port: 80}
---
# The port's name ties Service and slice together; its number differs from pod to pod.
kind: Service
metadata: {name: named-ports, namespace: infra}
spec: {ports: [{name: http, port: 80, targetPort: web}, {name: admin, port: 81, targetPort: admin}]}
---
kind: EndpointSlice
metadata: {name: named-ports-a, namespace: infra, labels: {kubernetes.io/service-name: named-ports}}
addressType: IPv4
ports: [{name: admin, port: 9001}, {name: http, port: 8080}]
endpoints: [{addresses: [10.0.0.1]}]
---
kind: EndpointSlice
metadata: {name: named-ports-b, namespace: infra, labels: {kubernetes.io/service-name: named-ports}}
addressType: IPv4
ports: [{name: http, port: 9090}, {name: admin, port: 9002}]
endpoints: [{addresses: [10.0.0.2]}, {addresses: [10.0.0.2]}]
---
# Each pod once, not once for each family; names are not dialled.
kind: Service
metadata: {name: dual-stack, namespace: infra}
spec: {clusterIP: 'fd00::10', clusterIPs: ['fd00::10', 10.96.0.10], ports: [{port: 80}]}
---
kind: EndpointSlice
metadata: {name: dual-4, namespace: infra, labels: {kubernetes.io/service-name: dual-stack}}
addressType: IPv4
ports: [{port: 8080}]
endpoints: [{addresses: [10.0.0.3]}]
---
kind: EndpointSlice
metadata: {name: dual-6, namespace: infra, labels: {kubernetes.io/service-name: dual-stack}}
addressType: IPv6
ports: [{port: 8080}]
endpoints: [{addresses: ['fd00::3']}]
---
kind: EndpointSlice
metadata: {name: dual-name, namespace: infra, labels: {kubernetes.io/service-name: dual-stack}}
addressType: FQDN
ports: [{port: 8080}]
endpoints: [{addresses: [pod.example.test]}]
---
kind: Service
metadata: {name: ipv6-only, namespace: infra}
spec: {clusterIP: 10.96.0.11, ports: [{port: 80}]}
---
kind: EndpointSlice
metadata: {name: six, namespace: infra, labels: {kubernetes.io/service-name: ipv6-only}}
addressType: IPv6
ports: [{port: 8080}]
endpoints: [{addresses: ['fd00::4']}]
---
# Nothing is ready: those that still serve while they end are better than none.
kind: Service
metadata: {name: leaving, namespace: infra}
spec: {ports: [{port: 80}]}
---
kind: EndpointSlice
metadata: {name: leaving, namespace: infra, labels: {kubernetes.io/service-name: leaving}}
addressType: IPv4
ports: [{port: 8080}]
endpoints:
  - {addresses: [10.0.0.5], conditions: {ready: false, serving: true, terminating: true}}
  - {addresses: [10.0.0.6], conditions: {ready: false, serving: false, terminating: true}}
  - {addresses: [10.0.0.7], conditions: {ready: false}}
  - {addresses: [10.0.0.8], conditions: {ready: false, terminating: true}}
---
kind: Service
metadata: {name: nothing, namespace: infra}
spec: {ports: [{port: 80}]}
---
kind: Service
metadata: {name: tcp-and-udp, namespace: infra}
spec: {ports: [{name: udp, port: 53, protocol: UDP}, {name: tcp, port: 53}]}
---
kind: EndpointSlice
metadata: {name: tcp-and-udp, namespace: infra, labels: {kubernetes.io/service-name: tcp-and-udp}}
addressType: IPv4
ports: [{name: udp, port: 5300, protocol: UDP}, {name: tcp, port: 5301}]
endpoints: [{addresses: [10.0.0.8]}]
---
# A headless Service whose EndpointSlice was made by hand.
kind: Service
metadata: {name: headless, namespace: infra}
spec: {clusterIP: None, ports: [{port: 80}]}
---
kind: EndpointSlice
metadata: {name: by-hand, namespace: infra, labels: {kubernetes.io/service-name: headless}}
addressType: IPv4
ports: [{port: 8080}]
endpoints: [{addresses: [10.0.0.9]}]
