# A persistent volume for the cache of each replica; see docs/guides/persistent-cache.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: trickster-gateway
resources:
  - ../../default
configMapGenerator:
  - name: trickster-gateway
    behavior: replace
    files: [trickster-gateway.yaml]
patches:
  - target: { kind: Deployment, name: trickster-gateway }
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
          - metadata: { name: disk-cache }
            spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value: { name: disk-cache, mountPath: /var/cache/trickster-gateway }
