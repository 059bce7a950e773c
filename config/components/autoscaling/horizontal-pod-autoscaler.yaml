apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: trickster-gateway
  namespace: trickster-gateway
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: trickster-gateway }
  minReplicas: 2
  maxReplicas: 10
  metrics:
    - type: Resource
      resource: { name: cpu, target: { type: Utilization, averageUtilization: 50 } }
  behavior:
    # A new pod needs more CPU for its first seconds, which is no reason for another one.
    scaleUp: { stabilizationWindowSeconds: 30 }
    # A pod takes its cache and its long-lived connections with it.
    scaleDown: { policies: [{ type: Pods, value: 1, periodSeconds: 300 }] }
