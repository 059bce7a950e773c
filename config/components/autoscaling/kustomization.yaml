# Two to ten replicas, by CPU load. Needs metrics-server.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - horizontal-pod-autoscaler.yaml
patches:
  # The autoscaler owns the number of replicas, and its target is a share of the CPU request.
  - target: { group: apps, name: trickster-gateway }
    patch: |
      - op: remove
        path: /spec/replicas
      - op: replace
        path: /spec/template/spec/containers/0/resources/requests/cpu
        value: '1'
replacements:
  # The component disk-cache may have made the workload a StatefulSet.
  - source: { group: apps, name: trickster-gateway, fieldPath: kind }
    targets: [{ select: { kind: HorizontalPodAutoscaler }, fieldPaths: [spec.scaleTargetRef.kind] }]
