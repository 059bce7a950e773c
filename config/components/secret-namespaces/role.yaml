# Bind this role only with RoleBindings: each grants it in one namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: trickster-gateway-secrets
rules:
  - apiGroups: ['']
    resources: [secrets]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: trickster-gateway-secrets
  namespace: trickster-gateway
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: trickster-gateway-secrets
subjects:
  - kind: ServiceAccount
    name: trickster-gateway
    namespace: trickster-gateway
