# Two Gateways with the same port and the same hostname, each at an address of its own.
apiVersion: v1
kind: ConfigMap
metadata: { name: own-address }
data: { addressing: service }
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: own-address }
spec:
  controllerName: trickstercache.org/gateway-controller
  parametersRef: { group: '', kind: ConfigMap, name: own-address, namespace: '${NAMESPACE}' }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: one }
spec:
  gatewayClassName: own-address
  infrastructure: { annotations: { example.com/scheme: internal } }
  listeners: [{ name: http, port: 8080, protocol: HTTP }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: two }
spec:
  gatewayClassName: own-address
  listeners: [{ name: http, port: 8080, protocol: HTTP }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: one }
spec:
  parentRefs: [{ name: one }]
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: two }
spec:
  parentRefs: [{ name: two }]
  rules:
    [
      {
        filters:
          [
            {
              type: RequestRedirect,
              requestRedirect: { path: { type: ReplaceFullPath, replaceFullPath: /two } },
            },
          ],
      },
    ]
