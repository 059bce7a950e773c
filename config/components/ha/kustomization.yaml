# Three replicas on different nodes.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { group: apps, name: trickster-gateway }
    patch: |
      # Fails after autoscaling and hostnetwork, which remove the field.
      - op: test
        path: /spec/replicas
        value: 2
      - op: replace
        path: /spec/replicas
        value: 3
      - op: add
        path: /spec/template/spec/topologySpreadConstraints
        value:
          - maxSkew: 1
            topologyKey: kubernetes.io/hostname
            whenUnsatisfiable: DoNotSchedule
            labelSelector:
              matchLabels:
                app.kubernetes.io/name: trickster-gateway
