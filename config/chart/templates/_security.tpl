{{- define "trickster-gateway.podSecurityContext" -}}
{{- $context := dict "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- if .Values.hostNetwork }}
{{- /* Ports below 1024 of a node need NET_BIND_SERVICE, which a container gives to root only. */}}
{{- $_ := set $context "runAsUser" 0 }}
{{- $_ := set $context "runAsGroup" 0 }}
{{- else }}
{{- $_ := set $context "runAsNonRoot" true }}
{{- /* Listeners can use ports below 1024 without any capability. */}}
{{- $_ := set $context "sysctls" (list (dict "name" "net.ipv4.ip_unprivileged_port_start" "value" "0")) }}
{{- if not .Values.openShift }}
{{- range list "runAsUser" "runAsGroup" "fsGroup" }}{{ $_ := set $context . 65532 }}{{ end }}
{{- end }}
{{- end }}
{{- include "trickster-gateway.withFields" (list $context .Values.podSecurityContext) }}
{{- end }}

{{- define "trickster-gateway.securityContext" -}}
{{- $capabilities := dict "drop" (list "ALL") }}
{{- if .Values.hostNetwork }}{{ $_ := set $capabilities "add" (list "NET_BIND_SERVICE") }}{{ end }}
{{- $context := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" $capabilities }}
{{- include "trickster-gateway.withFields" (list $context .Values.securityContext) }}
{{- end }}

{{- /* The first map as YAML, with the fields of the second. Unlike with `merge`, false and 0 replace a value too. */ -}}
{{- define "trickster-gateway.withFields" -}}
{{- $result := first . }}
{{- range $key, $value := last . | default dict }}{{ $_ := set $result $key $value }}{{ end }}
{{- toYaml $result }}
{{- end }}
