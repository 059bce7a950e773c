# Reads Secrets only where a RoleBinding allows it, and writes Services only in the gateway's namespace.
# No pod becomes ready without `kubernetes.secret_namespaces`; see docs/guides/narrow-role.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../secret-namespaces
  - ../confine-service-writes
