# The PodMonitor, the alert rules and the Grafana dashboards. Needs the Prometheus Operator; see docs/guides/monitoring.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../pod-monitor
  - ../alerts
  - ../grafana-dashboards
