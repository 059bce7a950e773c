# Lets the gateway create and patch Services only in its own namespace.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: ClusterRole, name: trickster-gateway-status }
    patch: |
      - { op: test, path: /rules/9/resources, value: [services] }
      - { op: remove, path: /rules/9 }
  - target: { kind: Role, name: trickster-gateway-leader-election }
    patch: |
      - op: add
        path: /rules/-
        value: { apiGroups: [''], resources: [services], verbs: [create, patch] }
  # Replaces the pods, like every other change of the role.
  - target: { group: apps, name: trickster-gateway }
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: { name: trickster-gateway }
      spec: { template: { metadata: { annotations: { trickstercache.org/service-writes: confined } } } }
