{{- $name := include "trickster-gateway.name" . }}
{{- $selector := include "trickster-gateway.selector" . | fromYaml }}
{{- with .Values.metrics.prometheusRule }}
{{- if .create }}
{{- $rules := $.Files.Get "generated/alert-rules.yaml" | replace "docs/guides/runbook.md" .runbookUrl | fromYaml }}
{{- $disabled := .disabled | default list }}
{{- range $group := $rules.groups }}
{{- $kept := list }}
{{- range $group.rules }}
{{- if not (has .alert $disabled) }}{{ $kept = append $kept . }}{{ end }}
{{- end }}
{{- $_ := set $group "rules" $kept }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- merge dict (.labels | default dict) (include "trickster-gateway.prometheusLabel" $ | fromYaml) $selector | toYaml | nindent 4 }}
spec: {{- toYaml $rules | nindent 2 }}
{{- end }}
{{- end }}
{{- with .Values.metrics.grafanaDashboards }}
{{- if .create }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboards
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- merge dict (.labels | default dict) (dict "grafana_dashboard" "1") $selector | toYaml | nindent 4 }}
  # Flux would take Grafana's variables for its own.
  annotations: {{- merge dict (.annotations | default dict) (dict "kustomize.toolkit.fluxcd.io/substitute" "disabled") | toYaml | nindent 4 }}
data: {{- ($.Files.Glob "generated/*.json").AsConfig | nindent 2 }}
{{- end }}
{{- end }}
