{{- define "trickster-gateway.ports" -}}
{{- $targets := .Values.service.targetPorts | default dict }}
{{- $nodePorts := .Values.service.nodePorts | default dict }}
{{- $ports := list (dict "name" "http" "port" 80 "targetPort" $targets.http "nodePort" $nodePorts.http) }}
{{- $ports = append $ports (dict "name" "https" "port" 443 "targetPort" $targets.https "nodePort" $nodePorts.https) }}
{{- if .Values.http3 }}
{{- $ports = append $ports (dict "name" "http3" "port" 443 "protocol" "UDP" "nodePort" $nodePorts.https) }}
{{- end }}
{{- range concat $ports (.Values.service.extraPorts | default list) }}
- name: {{ .name }}
  port: {{ .port }}
  targetPort: {{ .targetPort | default .port }}
  {{- with .protocol }}
  protocol: {{ . }}
  {{- end }}
  {{- with .nodePort }}
  nodePort: {{ . }}
  {{- end }}
{{- end }}
{{- end }}

{{- /* Service ports as a YAML map from each number to its protocols, such as "443": TCP+UDP. */ -}}
{{- define "trickster-gateway.protocols" -}}
{{- $protocols := dict }}
{{- range . }}
{{- $number := int .port | toString }}
{{- $all := append (get $protocols $number | splitList "+") (.protocol | default "TCP") }}
{{- $_ := set $protocols $number (compact $all | sortAlpha | join "+") }}
{{- end }}
{{- toYaml $protocols }}
{{- end }}

{{- /*
A strategic merge patch identifies a Service's ports by number alone (kubernetes/kubernetes#105610), so it can corrupt a number
that has, or is to have, two protocols. This fails such an upgrade while it is rendered, before anything has changed.
A template cannot see Helm's flags. The confirmation names a revision, so that it has no effect when values are reused.
*/ -}}
{{- define "trickster-gateway.checkPortChange" -}}
{{- $live := and .Release.IsUpgrade (lookup "v1" "Service" .Release.Namespace (include "trickster-gateway.name" .)) }}
{{- if and $live (ne (int .Values.service.replaceInRevision) .Release.Revision) }}
{{- $isHelm3 := hasPrefix "v3" .Capabilities.HelmVersion.Version }}
{{- $isServerSide := false }}
{{- range $live.metadata.managedFields }}
{{- if and (not $isHelm3) (hasPrefix "helm" .manager) (eq .operation "Apply") }}{{ $isServerSide = true }}{{ end }}
{{- end }}
{{- $before := include "trickster-gateway.protocols" $live.spec.ports | fromYaml }}
{{- $after := include "trickster-gateway.protocols" (include "trickster-gateway.ports" . | fromYamlArray) | fromYaml }}
{{- range $number, $new := $after }}
{{- $old := get $before $number }}
{{- if and (not $isServerSide) (ne $old $new) (or (contains "+" $old) (contains "+" $new) (eq $number "443")) }}
{{- $flags := printf "%s --set service.replaceInRevision=%d" (ternary "--force" "--force-replace" $isHelm3) $.Release.Revision }}
{{- fail (printf "\n\nThis upgrade changes port %s of Service %s from %s to %s. Helm's patch can lose a protocol and stop its traffic, so nothing was changed.\nTo replace the Service's ports instead, repeat the command with:\n\n  %s\n\nSee docs/guides/http3.md." $number $live.metadata.name ($old | default "unused") $new $flags) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
