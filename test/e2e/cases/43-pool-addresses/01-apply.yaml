apiVersion: trickstercache.org/v1alpha1
kind: AddressPool
metadata: { name: '${CASE}' }
spec: { addresses: [127.43.0.1-127.43.0.9] }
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
kind: GatewayClass
metadata: { name: '${CASE}-other' }
spec:
  controllerName: trickstercache.org/gateway-controller
  parametersRef: { group: '', kind: ConfigMap, name: parameters, namespace: '${NAMESPACE}' }
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: { name: '${CASE}' }
spec:
  controller: trickstercache.org/gateway-controller
  parameters: { kind: ConfigMap, name: parameters, scope: Namespace, namespace: '${NAMESPACE}' }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: first }
spec:
  gatewayClassName: '${CASE}'
  listeners: [{ name: http, protocol: HTTP, port: 8043 }]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: only }
spec:
  ingressClassName: '${CASE}'
  defaultBackend: { service: { name: origin, port: { number: 80 } } }
