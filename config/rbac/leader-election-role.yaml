# Permissions in the pods' namespace: the leader Lease, the shared session keys, the records of hostnames and purges,
# discovery of the other replicas, and deletion of Services that were created for a Gateway.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: trickster-gateway-leader-election
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [trickster-gateway-controller]
    verbs: [get, update]
  - apiGroups: ['']
    resources: [secrets]
    verbs: [create]
  - apiGroups: ['']
    resources: [secrets]
    resourceNames: [trickster-gateway-session-keys]
    verbs: [get, update]
  - apiGroups: ['']
    resources: [configmaps]
    verbs: [create]
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [trickster-gateway-hostnames]
    verbs: [get, list, watch, update]
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [trickster-gateway-purges]
    verbs: [get, patch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
  - apiGroups: ['']
    resources: [services]
    verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: trickster-gateway-leader-election
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: trickster-gateway-leader-election
subjects:
  - kind: ServiceAccount
    name: trickster-gateway
