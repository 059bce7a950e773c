apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - gateway-class.yaml
  - ingress-class.yaml
  - deployment.yaml
  - service.yaml
  - https-policy.yaml
  - metrics-service.yaml
  - pod-disruption-budget.yaml
configMapGenerator:
  - name: trickster-gateway
    files:
      - trickster-gateway.yaml
    # While a rollout is stalled, replacements of the serving pods still mount the previous ConfigMap.
    options:
      annotations:
        argocd.argoproj.io/sync-options: Prune=false
        argocd.argoproj.io/compare-options: IgnoreExtraneous
        kustomize.toolkit.fluxcd.io/prune: disabled
