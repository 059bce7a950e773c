# Serves traffic without write permissions: it writes no statuses, Events or Lease.
# After a switch from the default, delete the two bindings that the component omits:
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
components:
  - ../../components/read-only
