{{- $name := include "trickster-gateway.name" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    {{- include "trickster-gateway.selector" . | nindent 4 }}
    {{- with .Values.service.labels }}{{ toYaml . | nindent 4 }}{{ end }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- range $key := list "externalIPs" "loadBalancerIP" "loadBalancerClass" "loadBalancerSourceRanges" "externalTrafficPolicy" }}
  {{- with index $.Values.service $key }}
  {{ $key }}: {{ toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
  selector: {{- include "trickster-gateway.selector" . | nindent 4 }}
  ports:
    - { name: http, port: 80, targetPort: 80 }
    - { name: https, port: 443, targetPort: 443 }
    {{- if .Values.http3 }}
    - { name: http3, port: 443, targetPort: 443, protocol: UDP }
    {{- end }}
    {{- range .Values.service.extraPorts }}
    - name: {{ .name }}
      port: {{ .port }}
      targetPort: {{ .port }}
      {{- with .protocol }}
      protocol: {{ . }}
      {{- end }}
    {{- end }}
---
# For Prometheus; no traffic passes through it.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-metrics
  labels: {{- include "trickster-gateway.selector" . | nindent 4 }}
spec:
  clusterIP: None
  selector: {{- include "trickster-gateway.selector" . | nindent 4 }}
  ports:
    - { name: metrics, port: 8481, targetPort: metrics }
{{- if .Values.metrics.podMonitor.create }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  {{- with .Values.metrics.podMonitor.labels }}
  labels: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  selector:
    matchLabels: {{- include "trickster-gateway.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
{{- end }}
