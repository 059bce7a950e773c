# Lets the gateway read Secrets only in its own namespace, and where a RoleBinding grants trickster-gateway-secrets.
# List those namespaces in `kubernetes.secret_namespaces`, as overlays/narrow-role does, or label them for
# `kubernetes.secret_namespace_selector`. Without either option, no pod becomes ready.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - role.yaml
patches:
  - target: { kind: ClusterRole, name: trickster-gateway }
    patch: |
      - { op: test, path: /rules/3/resources/1, value: secrets }
      - { op: remove, path: /rules/3/resources/1 }
