# Two to ten replicas, by CPU load. Needs metrics-server.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../default
  - horizontal-pod-autoscaler.yaml
patches:
  # The autoscaler owns the number of replicas, and its target is a share of the CPU request.
  - target: { kind: Deployment, name: trickster-gateway }
    patch: |
      - op: remove
        path: /spec/replicas
      - op: replace
        path: /spec/template/spec/containers/0/resources/requests/cpu
        value: '1'
