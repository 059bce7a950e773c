{{- define "trickster-gateway.name" -}}
{{- if contains .Chart.Name .Release.Name }}{{ .Release.Name | trunc 50 | trimSuffix "-" }}{{ else }}{{ printf "%s-%s" .Release.Name .Chart.Name | trunc 50 | trimSuffix "-" }}{{ end }}
{{- end }}

{{- define "trickster-gateway.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
{{- if ne .Release.Name .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}
{{- end }}

{{- define "trickster-gateway.subject" -}}
- kind: ServiceAccount
  name: {{ include "trickster-gateway.name" . }}
  namespace: {{ .Release.Namespace | quote }}
{{- end }}

{{- /* The file of config/manager with the values of this release, and `config` over it. */ -}}
{{- define "trickster-gateway.config" -}}
{{- $own := dict "namespace" .Release.Namespace "name" (include "trickster-gateway.name" .) }}
{{- with .Values.publishService }}
{{- $own = dict "namespace" (regexReplaceAll "/.*" . "") "name" (regexReplaceAll ".*/" . "") }}
{{- end }}
{{- $kubernetes := dict "published_service" $own }}
{{- if ne .Values.controllerName "trickstercache.org/gateway-controller" }}
{{- $_ := set $kubernetes "gateway_class_controller_name" .Values.controllerName }}
{{- end }}
{{- with .Values.watchNamespaces }}{{ $_ := set $kubernetes "watch_namespaces" . }}{{ end }}
{{- $defaults := dict }}
{{- if .Values.crossNamespacePaths }}{{ $_ := set $defaults "cross_namespace_paths" true }}{{ end }}
{{- if .Values.http3 }}{{ $_ := set $defaults "http3" true }}{{ end }}
{{- with $defaults }}{{ $_ := set $kubernetes "defaults" . }}{{ end }}
{{- $file := .Files.Get "generated/trickster-gateway.yaml" | fromYaml }}
{{- $values := dict "kubernetes" $kubernetes }}
{{- if .Values.diskCache.enabled }}
{{- $disk := dict "cache_path" "/var/cache/trickster-gateway" "max_size_bytes" .Values.diskCache.maxSize }}
{{- $_ := set $values "caches" (dict "default" (dict "provider" "filesystem" "filesystem" $disk)) }}
{{- end }}
{{- $_ := set $values "mgmt" (dict "shutdown_delay" (include "trickster-gateway.shutdownDelay" .)) }}
{{- $merged := mergeOverwrite $file $values (deepCopy .Values.config) }}
{{- /* The roles follow these values, so what is left in `config` must not replace them. */}}
{{- with .Values.secretNamespaces }}{{ $_ := set $merged "kubernetes" (set ($merged.kubernetes | default dict) "secret_namespaces" .) }}{{ end }}
{{- with .Values.secretNamespaceSelector }}{{ $_ := set $merged "kubernetes" (set ($merged.kubernetes | default dict) "secret_namespace_selector" .) }}{{ end }}
{{- toYaml $merged }}
{{- end }}

{{- /*
Local keeps the client's address. The PROXY protocol does too, and some load balancers also send its header to the health
check port of Local, which then fails. Local stays if any port lacks the protocol, which a UDP port always does.
*/ -}}
{{- define "trickster-gateway.trafficPolicy" -}}
{{- if .Values.service.externalTrafficPolicy }}{{ .Values.service.externalTrafficPolicy }}
{{- else if eq .Values.service.type "LoadBalancer" }}
{{- $listeners := (.Values.config).listeners | default dict }}
{{- $ports := list ((.Values.service.targetPorts).http | default 80) ((.Values.service.targetPorts).https | default 443) }}
{{- $policy := ternary "Cluster" "Local" (not .Values.http3) }}
{{- range .Values.service.extraPorts }}
{{- if eq (.protocol | default "TCP") "UDP" }}{{ $policy = "Local" }}{{ end }}
{{- $ports = append $ports (.targetPort | default .port) }}
{{- end }}
{{- range $ports }}
{{- $own := get $listeners (include "trickster-gateway.text" .) | default dict }}
{{- if not (dig "proxy_protocol" ($listeners.default).proxy_protocol $own) }}{{ $policy = "Local" }}{{ end }}
{{- end }}
{{- $policy }}
{{- end }}
{{- end }}

{{- define "trickster-gateway.minReadySeconds" -}}
{{- if not (kindIs "invalid" .Values.minReadySeconds) }}{{ int .Values.minReadySeconds }}{{ else if not .Values.hostNetwork }}30{{ end }}
{{- end }}

{{- /*
The default delay covers the time that a load balancer needs to stop sending to a node without a pod. It is short if a new
pod waits for the old one's name, ports or disk and no such load balancer is in front, and it fits into a given grace period.
*/ -}}
{{- define "trickster-gateway.shutdownDelay" -}}
{{- $sharesDisk := and .Values.diskCache.enabled (omit (.Values.diskCache.volume | default dict) "emptyDir" "ephemeral") }}
{{- $isLocal := eq (include "trickster-gateway.trafficPolicy" .) "Local" }}
{{- $waits := or (ne .Values.kind "Deployment") $sharesDisk }}
{{- $delay := ternary 5 35 (or .Values.hostNetwork (and $waits (not $isLocal)) | not | not) }}
{{- with .Values.terminationGracePeriodSeconds }}
{{- $drain := include "trickster-gateway.seconds" ((($.Values.config).mgmt).shutdown_drain_timeout | default "30s") }}
{{- $delay = min $delay (max 5 (sub (int .) (add $drain 10))) }}
{{- end }}
{{- $delay }}s
{{- end }}

{{- /* The whole seconds of a duration such as 1m30s. */ -}}
{{- define "trickster-gateway.seconds" -}}
{{- $units := dict "s" 1 "m" 60 "h" 3600 "d" 86400 "w" 604800 "y" 31536000 "ms" 0.001 }}
{{- $total := 0.0 }}
{{- range regexFindAll "[0-9.]+[a-zµ]+" (toString .) -1 }}
{{- $total = addf $total (mulf (regexFind "[0-9.]+" .) (get $units (regexFind "[a-zµ]+" .) | default 0)) }}
{{- end }}
{{- ceil $total | int }}
{{- end }}

{{- define "trickster-gateway.gracePeriod" -}}
{{- $mgmt := (include "trickster-gateway.config" . | fromYaml).mgmt }}
{{- $delay := include "trickster-gateway.seconds" ($mgmt.shutdown_delay | default "0s") }}
{{- $drain := include "trickster-gateway.seconds" ($mgmt.shutdown_drain_timeout | default "30s") }}
{{- .Values.terminationGracePeriodSeconds | default (add $delay $drain 10) | int }}
{{- end }}

{{- /* A value as text. Numbers in a values file are floats, which toString prints as 1e+06. */ -}}
{{- define "trickster-gateway.text" -}}
{{- if kindIs "float64" . }}{{ toJson . }}{{ else }}{{ toString . }}{{ end }}
{{- end }}

{{- /*
Takes the context and a kind, and is not empty if the cluster lacks the kind. Without a cluster, as in `helm template`, Helm
knows no kinds at all, and every object is rendered.
*/ -}}
{{- define "trickster-gateway.lacksKind" -}}
{{- $kinds := (first .).Capabilities.APIVersions }}
{{- if and ($kinds.Has "v1/Service") (not ($kinds.Has (last .))) }}true{{ end }}
{{- end }}

{{- define "trickster-gateway.lacksGatewayAPI" -}}
{{- include "trickster-gateway.lacksKind" (list . "gateway.networking.k8s.io/v1/GatewayClass") }}
{{- end }}

{{- /* The label by which the Prometheus of kube-prometheus-stack selects PodMonitors and rules. */ -}}
{{- define "trickster-gateway.prometheusLabel" -}}
{{- with .Values.metrics.prometheusRelease }}release: {{ quote . }}{{ end }}
{{- end }}

{{- /* Not empty with a HorizontalPodAutoscaler. */ -}}
{{- define "trickster-gateway.autoscales" -}}
{{- if (.Values.autoscaling | default dict).enabled }}true{{ end }}
{{- end }}

{{- /* An autoscaler's target is a share of the CPU request, for which the default is too small. No request may exceed its limit. */ -}}
{{- define "trickster-gateway.resources" -}}
{{- $resources := deepCopy (.Values.resources | default dict) }}
{{- $requests := $resources.requests | default dict }}
{{- if and (include "trickster-gateway.autoscales" .) (eq (toString ($requests.cpu | default "100m")) "100m") }}
{{- $_ := set $resources "requests" (set $requests "cpu" (($resources.limits | default dict).cpu | default "1")) }}
{{- end }}
{{- toYaml $resources }}
{{- end }}
