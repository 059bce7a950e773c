# An XBackend that selects pods, behind a Gateway that is reachable only within the cluster.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: internal }
spec:
  gatewayClassName: trickster
  addresses: [{ type: IPAddress, routability: Cluster }]
  listeners: [{ name: http, port: 80, protocol: HTTP }]
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: { name: pods }
spec:
  type: EndpointSelector
  endpointSelector: { matchLabels: { app: origin } }
  port: { number: 8080 }
  sessionPersistence: { type: Cookie, cookie: { name: basket } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: internal }
spec:
  parentRefs: [{ name: internal }]
  hostnames: ['internal.${CASE}.example']
  rules: [{ backendRefs: [{ group: gateway.networking.x-k8s.io, kind: XBackend, name: pods }] }]
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XTelemetryPolicy
metadata: { name: traces }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: Gateway, name: internal }]
  tracing:
    mode: Enabled
    provider: { backendRef: { name: origin, port: 80 } }
