# Reads Secrets only in `shop` and its own namespace, and writes Services only in its own namespace.
# Each namespace in trickster-gateway.yaml needs a copy of the RoleBinding.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../default
  - role-binding.yaml
components:
  - ../../components/narrow-role
configMapGenerator:
  - name: trickster-gateway
    namespace: trickster-gateway
    behavior: replace
    files:
      - trickster-gateway.yaml
