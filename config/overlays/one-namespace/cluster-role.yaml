# Cluster-scoped resources, and the published Service whose address Gateways report.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: trickster-gateway-cluster
rules:
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gatewayclasses]
    verbs: [get, list, watch]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gatewayclasses/status]
    verbs: [update]
  - apiGroups: [networking.k8s.io]
    resources: [ingressclasses]
    verbs: [list, watch]
  - apiGroups: [trickstercache.org]
    resources: [addresspools]
    verbs: [list, watch]
  - apiGroups: ['']
    resources: [namespaces]
    verbs: [list, watch]
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames:
      - backendtlspolicies.gateway.networking.k8s.io
      - trickstercachepolicies.trickstercache.org
      - trickstertrafficpolicies.trickstercache.org
      - tricksterfilters.trickstercache.org
      - addresspools.trickstercache.org
      - cachepurges.trickstercache.org
      - tricksterqueries.trickstercache.org
    verbs: [get]
  # Events of a GatewayClass are in the namespace `default`.
  - apiGroups: ['']
    resources: [events]
    verbs: [create, get, patch]
  - apiGroups: [configuration.konghq.com]
    resources: [kongclusterplugins]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: trickster-gateway-cluster
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: trickster-gateway-cluster
subjects:
  - kind: ServiceAccount
    name: trickster-gateway
    namespace: trickster-gateway
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: trickster-gateway-own
  namespace: trickster-gateway
rules:
  - apiGroups: ['']
    resources: [services, configmaps]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: trickster-gateway-own
  namespace: trickster-gateway
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: trickster-gateway-own
subjects:
  - kind: ServiceAccount
    name: trickster-gateway
    namespace: trickster-gateway
