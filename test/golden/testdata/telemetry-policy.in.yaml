# GEP-4768. One policy applies to a Gateway, and none replaces the tracer of a class.
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: trickstercache.org/gateway-controller}
---
kind: ConfigMap
metadata: {name: traced, namespace: shop}
data: {tracing_name: otel}
---
kind: GatewayClass
metadata: {name: traced}
spec: {controllerName: trickstercache.org/gateway-controller, parametersRef: {group: '', kind: ConfigMap, name: traced, namespace: shop}}
---
kind: Gateway
metadata: {name: edge, namespace: shop}
spec: {gatewayClassName: lab, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
kind: Gateway
metadata: {name: lost, namespace: shop}
spec: {gatewayClassName: lab, listeners: [{name: http, port: 81, protocol: HTTP}]}
---
kind: Gateway
metadata: {name: bound, namespace: shop}
spec: {gatewayClassName: traced, listeners: [{name: http, port: 82, protocol: HTTP}]}
---
kind: Service
metadata: {name: otel, namespace: shop}
spec: {ports: [{port: 4317}]}
---
kind: HTTPRoute
metadata: {name: shop, namespace: shop}
spec: {parentRefs: [{name: edge}, {name: lost}, {name: bound}]}
---
kind: XTelemetryPolicy
metadata: {name: a-first, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: edge}]
  tracing: {mode: Enabled, provider: {backendRef: {name: otel, port: 4317}}, samplingRate: {numerator: 5}, parentBasedSampling: {mode: Disabled}}
---
kind: XTelemetryPolicy
metadata: {name: b-second, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: edge}]
  tracing: {mode: Disabled}
---
kind: XTelemetryPolicy
metadata: {name: no-grant, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: lost}]
  tracing: {mode: Enabled, provider: {backendRef: {name: otel, namespace: other, port: 4317}}}
---
kind: XTelemetryPolicy
metadata: {name: switches-off, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: bound}]
  tracing: {mode: Disabled}
