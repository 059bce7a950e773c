# One replica with verbose logging.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../default
patches:
  - target: { kind: Deployment, name: trickster-gateway }
    patch: |
      - op: replace
        path: /spec/replicas
        value: 1
      - op: add
        path: /spec/minReadySeconds
        value: 0
      - op: add
        path: /spec/template/spec/containers/0/args/-
        value: --log-level=debug
