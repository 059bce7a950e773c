{{- /*
Helm deletes the workload of the previous kind as soon as it has created the new one, which has no ready pod yet. This fails
such an upgrade while it is rendered, before anything has changed. The chart cannot set the annotation itself, because
`helm uninstall` would then leave the pods. Other kinds are looked up only if the wanted one is absent, because a
deployer may lack the permission to read them.
*/ -}}
{{- define "trickster-gateway.checkKindChange" -}}
{{- $name := include "trickster-gateway.name" . }}
{{- if and .Release.IsUpgrade (not (lookup "apps/v1" .Values.kind .Release.Namespace $name)) }}
{{- range $kind := without (list "Deployment" "StatefulSet" "DaemonSet") .Values.kind }}
{{- $live := lookup "apps/v1" $kind $.Release.Namespace $name }}
{{- $isServing := or ($live.status).readyReplicas ($live.status).numberReady }}
{{- if and $isServing (ne (dig "metadata" "annotations" "helm.sh/resource-policy" "" $live) "keep") }}
{{- $command := printf "kubectl -n %s annotate %s %s helm.sh/resource-policy=keep" $.Release.Namespace (lower $kind) $name }}
{{- fail (printf "\n\nThis upgrade replaces %s %s with a %s. Helm would delete the serving pods before the new ones are ready, so nothing was changed.\nRun this command, repeat the upgrade, and delete the %s once the new pods are ready:\n\n  %s\n\nSee docs/guides/persistent-cache.md#mount-a-volume." $kind $name $.Values.kind $kind $command) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
