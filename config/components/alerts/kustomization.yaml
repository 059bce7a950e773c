# Alert rules for the Prometheus Operator. Add this folder and ../pod-monitor to `components` of a kustomization.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - prometheus-rule.yaml
