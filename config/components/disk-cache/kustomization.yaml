# A StatefulSet with a persistent volume for each replica. The cache uses it once the configuration file has the lines
# of docs/guides/persistent-cache.md#mount-a-volume.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { group: apps, name: trickster-gateway }
    options: { allowKindChange: true }
    patch: |
      - op: replace
        path: /kind
        value: StatefulSet
      - op: remove
        path: /spec/strategy
      - op: add
        path: /spec/serviceName
        value: trickster-gateway
      - op: add
        path: /spec/podManagementPolicy
        value: Parallel
      - op: add
        path: /spec/volumeClaimTemplates
        value:
          # The API server adds apiVersion and kind, which Argo CD would report as a difference.
          - apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: { name: disk-cache }
            spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value: { name: disk-cache, mountPath: /var/cache/trickster-gateway }
  - target: { kind: HorizontalPodAutoscaler, name: trickster-gateway }
    patch: |
      - op: replace
        path: /spec/scaleTargetRef/kind
        value: StatefulSet
