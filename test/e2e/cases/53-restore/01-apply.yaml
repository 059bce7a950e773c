apiVersion: trickstercache.org/v1alpha1
kind: AddressPool
metadata: { name: '${CASE}' }
spec: { addresses: [127.53.0.1-127.53.0.9] }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: parameters }
data: { addressing: pool }
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: '${CASE}' }
spec:
  controllerName: trickstercache.org/gateway-controller
  parametersRef: { group: '', kind: ConfigMap, name: parameters, namespace: '${NAMESPACE}' }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: first }
spec:
  gatewayClassName: '${CASE}'
  listeners: [{ name: http, protocol: HTTP, port: 8053 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: second }
spec:
  gatewayClassName: '${CASE}'
  listeners: [{ name: http, protocol: HTTP, port: 8053 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: own }
spec:
  gatewayClassName: trickster-dedicated
  listeners: [{ name: http, protocol: HTTP, port: 8053 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: shop }
spec:
  parentRefs: [{ name: edge }]
  hostnames: ['shop.${CASE}.test']
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
