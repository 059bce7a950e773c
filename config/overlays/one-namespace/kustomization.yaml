# Serves only the namespace `shop` and cannot read any other. Replace the name here and in trickster-gateway.yaml.
# Each additional namespace needs its own copy of the two Roles and their bindings.
# After a switch from the default, delete the ClusterRoleBindings trickster-gateway and trickster-gateway-status:
# `kubectl apply` leaves them.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../default
  - cluster-role.yaml
configMapGenerator:
  - name: trickster-gateway
    namespace: trickster-gateway
    behavior: replace
    files:
      - trickster-gateway.yaml
patches:
  - target: { kind: ClusterRole, name: '^trickster-gateway(-status)?$' }
    options: { allowKindChange: true }
    patch: |
      - op: replace
        path: /kind
        value: Role
      - op: add
        path: /metadata/namespace
        value: shop
  - target: { kind: ClusterRoleBinding, name: '^trickster-gateway(-status)?$' }
    options: { allowKindChange: true }
    patch: |
      - op: replace
        path: /kind
        value: RoleBinding
      - op: add
        path: /metadata/namespace
        value: shop
      - op: replace
        path: /roleRef/kind
        value: Role
      - op: add
        path: /subjects/0/namespace
        value: trickster-gateway
