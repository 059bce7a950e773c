# Every Envoy Gateway kind that the role names, so that 90-rbac sees each permission used.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: securitypolicies.gateway.envoyproxy.io }
spec:
  group: gateway.envoyproxy.io
  names: { kind: SecurityPolicy, plural: securitypolicies, singular: securitypolicy }
  scope: Namespaced
  versions:
    - name: v1alpha1
      served: true
      storage: true
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: clienttrafficpolicies.gateway.envoyproxy.io }
spec:
  group: gateway.envoyproxy.io
  names: { kind: ClientTrafficPolicy, plural: clienttrafficpolicies, singular: clienttrafficpolicy }
  scope: Namespaced
  versions:
    - name: v1alpha1
      served: true
      storage: true
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: backendtrafficpolicies.gateway.envoyproxy.io }
spec:
  group: gateway.envoyproxy.io
  names: { kind: BackendTrafficPolicy, plural: backendtrafficpolicies, singular: backendtrafficpolicy }
  scope: Namespaced
  versions:
    - name: v1alpha1
      served: true
      storage: true
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: envoyextensionpolicies.gateway.envoyproxy.io }
spec:
  group: gateway.envoyproxy.io
  names: { kind: EnvoyExtensionPolicy, plural: envoyextensionpolicies, singular: envoyextensionpolicy }
  scope: Namespaced
  versions:
    - name: v1alpha1
      served: true
      storage: true
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: members }
spec:
  parentRefs: [{ name: edge }]
  hostnames: ['members.${CASE}.test']
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
