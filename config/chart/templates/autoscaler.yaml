{{- if include "trickster-gateway.autoscales" . }}
{{- if eq .Values.kind "DaemonSet" }}{{ fail "autoscaling.enabled needs kind Deployment or StatefulSet" }}{{ end }}
{{- $name := include "trickster-gateway.name" . }}
{{- /* With --reuse-values, a release from before these values has no defaults for them. */}}
{{- $own := .Values.autoscaling }}
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: {{ .Values.kind }}, name: {{ $name }} }
  minReplicas: {{ $own.minReplicas | default 2 }}
  maxReplicas: {{ $own.maxReplicas | default 10 }}
  metrics:
    - type: Resource
      resource: { name: cpu, target: { type: Utilization, averageUtilization: {{ $own.targetCPUUtilizationPercentage | default 50 }} } }
  behavior:
    # A new pod needs more CPU for its first seconds, which is no reason for another one.
    scaleUp: { stabilizationWindowSeconds: 30 }
    # A pod takes its cache and its long-lived connections with it.
    scaleDown: { policies: [{ type: Pods, value: 1, periodSeconds: 300 }] }
{{- end }}
