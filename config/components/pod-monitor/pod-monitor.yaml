apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: trickster-gateway
  namespace: trickster-gateway
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: trickster-gateway
  podMetricsEndpoints:
    - port: metrics
      # For nginx_metrics. The ServiceMonitor of ingress-nginx renames the label, and a PodMonitor does not.
      metricRelabelings:
        - action: replace
          sourceLabels: [__name__, service]
          regex: nginx_ingress_controller_.+;(.+)
          targetLabel: exported_service
