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
components:
  - ../../components/disk-cache
