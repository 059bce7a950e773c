apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - service-account.yaml
  - cluster-role.yaml
  - status-role.yaml
  - leader-election-role.yaml
  - user-roles.yaml
