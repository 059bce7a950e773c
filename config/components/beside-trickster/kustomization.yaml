# Trickster's manifests have objects of the same names. This renames the gateway's role, and leaves the classes to their owner.
# See docs/migrate/trickster.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: ClusterRole|ClusterRoleBinding, name: trickster-gateway }
    patch: |
      - op: replace
        path: /metadata/name
        value: trickster-gateway-read
  - target: { kind: GatewayClass|IngressClass, name: trickster }
    patch: |
      $patch: delete
      kind: GatewayClass
      metadata: { name: trickster }
