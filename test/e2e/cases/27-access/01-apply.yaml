apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: shop }
spec:
  parentRefs: [{ name: edge }]
  hostnames: ['shop.${CASE}.test']
  rules:
    - { name: staff, matches: [{ path: { value: /staff } }], backendRefs: [{ name: origin, port: 80 }] }
    - { name: broken, matches: [{ path: { value: /broken } }], backendRefs: [{ name: origin, port: 80 }] }
    - { name: limited, matches: [{ path: { value: /limited } }], backendRefs: [{ name: origin, port: 80 }] }
    - { name: all, backendRefs: [{ name: origin, port: 80 }] }
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: staff }
spec:
  targetRefs: [{ kind: HTTPRoute, name: shop, sectionName: staff }]
  ipACL: { allow: [192.0.2.0/24] }
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: broken }
spec:
  targetRefs: [{ kind: HTTPRoute, name: shop, sectionName: broken }]
  ipACL: { denyFrom: { name: missing } }
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: limited }
spec:
  targetRefs: [{ kind: HTTPRoute, name: shop, sectionName: limited }]
  rateLimits: [{ limit: 3, window: 1h, status: 503, exceptAddresses: [192.0.2.0/24] }]
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: whole }
spec:
  targetRefs: [{ kind: HTTPRoute, name: shop }]
  requestBody: { maxSize: 1Ki }
  responseRate: { maxPerSecond: 1Mi, after: 64Ki }
  errorPages: [{ statuses: ['403'], body: Staff only }]
---
# A class that asks for a control must not be served without it.
apiVersion: v1
kind: ConfigMap
metadata: { name: parameters }
data: { ip_acl_name: nobody-has-this }
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: 'e2e-${CASE}' }
spec:
  controllerName: trickstercache.org/gateway-controller
  parametersRef: { group: '', kind: ConfigMap, name: parameters, namespace: '${NAMESPACE}' }
