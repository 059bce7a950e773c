# Serves traffic without write permissions: it writes no statuses, Events or Lease.
# After a switch from the default, delete the two bindings below yourself:
# `kubectl apply` leaves them.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../default
configMapGenerator:
  - name: trickster-gateway
    namespace: trickster-gateway
    behavior: replace
    files:
      - trickster-gateway.yaml
patches:
  - patch: |
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata:
        name: trickster-gateway-status
  - patch: |
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata:
        name: trickster-gateway-status
  - patch: |
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: Role
      metadata:
        name: trickster-gateway-leader-election
        namespace: trickster-gateway
  - patch: |
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: RoleBinding
      metadata:
        name: trickster-gateway-leader-election
        namespace: trickster-gateway
