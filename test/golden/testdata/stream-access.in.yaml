---
defaults: {ipAclName: office, rateLimiterName: fair}
---
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: Gateway
metadata: {name: edge, namespace: infra}
spec:
  gatewayClassName: lab
  tls:
    frontend:
      default: {validation: {caCertificateRefs: [{group: '', kind: ConfigMap, name: ca}]}}
      perPort:
        - {port: 7001, tls: {validation: {caCertificateRefs: [{group: '', kind: ConfigMap, name: ca}]}}}
        - {port: 7002, tls: {}}
  listeners:
    - {name: ssh, port: 22, protocol: TCP}
    - {name: dns, port: 53, protocol: UDP}
    - {name: required, port: 7001, protocol: TLS, tls: {certificateRefs: [{name: cert}]}}
    - {name: public, port: 7002, protocol: TLS, tls: {certificateRefs: [{name: cert}]}}
    - {name: unnamed, port: 7003, protocol: TLS, tls: {certificateRefs: [{name: cert}]}}
---
kind: TCPRoute
metadata: {name: ssh, namespace: infra}
spec: {parentRefs: [{name: edge, sectionName: ssh}], rules: [{backendRefs: [{name: v1, port: 22}]}]}
---
kind: UDPRoute
metadata: {name: dns, namespace: infra}
spec: {parentRefs: [{name: edge, sectionName: dns}], rules: [{backendRefs: [{name: v1, port: 53}]}]}
---
# The list applies, and the limit is reported.
kind: TricksterTrafficPolicy
metadata: {name: office, namespace: infra}
spec: {targetRefs: [{kind: Gateway, name: edge}], ipACL: {deny: [10.1.0.0/16]}, rateLimits: [{connections: 10}]}
---
# Nothing of it can apply.
kind: TricksterTrafficPolicy
metadata: {name: limit, namespace: infra}
spec: {targetRefs: [{kind: Gateway, name: edge, sectionName: ssh}], rateLimits: [{connections: 10}]}
---
# It closes only its own listener.
kind: TricksterTrafficPolicy
metadata: {name: unloaded, namespace: infra}
spec: {targetRefs: [{kind: Gateway, name: edge, sectionName: dns}], ipACL: {allowFrom: {name: ghost}}}
---
kind: Service
metadata: {name: v1, namespace: infra}
spec: {ports: [{name: ssh, port: 22}, {name: dns, port: 53, protocol: UDP}]}
---
kind: ConfigMap
metadata: {name: ca, namespace: infra}
data: {ca.crt: CA one}
---
kind: Secret
metadata: {name: cert, namespace: infra}
stringData: {tls.crt: CERT names=end.test pair=1, tls.key: KEY pair=1}
