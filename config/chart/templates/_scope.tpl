{{- /*
A digest of what narrows the roles, or nothing for the default roles. Pods read these options only when they start, so
without a rollout they would keep watching what their new roles forbid.
*/ -}}
{{- define "trickster-gateway.scopeChecksum" -}}
{{- $options := (include "trickster-gateway.config" . | fromYaml).kubernetes | default dict }}
{{- $scope := pick $options "watch_namespaces" "secret_namespaces" "secret_namespace_selector" "read_only" }}
{{- if .Values.watchNamespaces }}{{ $_ := set $scope "published_service" $options.published_service }}{{ end }}
{{- if .Values.confineServiceWrites }}{{ $_ := set $scope "confineServiceWrites" true }}{{ end }}
{{- with $scope }}{{ toJson . | sha256sum }}{{ end }}
{{- end }}
