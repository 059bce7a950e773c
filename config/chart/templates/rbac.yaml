{{- $name := include "trickster-gateway.name" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
{{- $files := dict $name "read" (printf "%s-status" $name) "status" }}
{{- if .Values.config.kubernetes }}{{ if .Values.config.kubernetes.read_only }}{{ $files = dict $name "read" }}{{ end }}{{ end }}
{{- /* These resources leave the general roles, and get Roles in fewer namespaces. */}}
{{- $narrowed := dict }}
{{- if or .Values.secretNamespaces .Values.secretNamespaceSelector }}
{{- $_ := set $narrowed "read" (dict "resource" "secrets" "namespaces" (append (.Values.secretNamespaces | default list) .Release.Namespace | uniq)) }}
{{- end }}
{{- if .Values.confineServiceWrites }}
{{- $_ := set $narrowed "status" (dict "resource" "services" "namespaces" (list .Release.Namespace)) }}
{{- end }}
{{- $roles := dict }}
{{- range $role, $file := $files }}
{{- $narrow := get $narrowed $file | default dict }}
{{- $rules := list }}
{{- range ($.Files.Get (printf "generated/%s-rules.yaml" $file) | fromYaml).rules }}
{{- if has $narrow.resource .resources }}
{{- $rule := dict "apiGroups" .apiGroups "resources" (list $narrow.resource) "verbs" .verbs }}
{{- $_ := set $roles (printf "%s-%s" $name $narrow.resource) (dict "rules" (list $rule) "namespaces" $narrow.namespaces) }}
{{- $_ := set . "resources" (without .resources $narrow.resource) }}
{{- end }}
{{- if .resources }}{{ $rules = append $rules . }}{{ end }}
{{- end }}
{{- $_ := set $roles $role (dict "rules" $rules "namespaces" ($.Values.watchNamespaces | default (list ""))) }}
{{- end }}
{{- /* Pods are not ready before they have read the published Service, even if its namespace is not watched. */}}
{{- $published := ((include "trickster-gateway.config" . | fromYaml).kubernetes).published_service }}
{{- if and .Values.watchNamespaces $published }}{{ if not (has $published.namespace .Values.watchNamespaces) }}
{{- $rule := dict "apiGroups" (list "") "resources" (list "services") "resourceNames" (list $published.name) "verbs" (list "list" "watch") }}
{{- $_ := set $roles (printf "%s-published" $name) (dict "rules" (list $rule) "namespaces" (list $published.namespace) "isUnwatched" true) }}
{{- end }}{{ end }}
{{- range $role, $grant := $roles }}
{{- range $namespace := $grant.namespaces }}
{{- if or $grant.isUnwatched (has $namespace ($.Values.watchNamespaces | default $grant.namespaces)) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ if $namespace }}Role{{ else }}ClusterRole{{ end }}
metadata:
  name: {{ $role }}
  {{- if $namespace }}
  namespace: {{ $namespace | quote }}
  {{- end }}
rules: {{- toYaml $grant.rules | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ if $namespace }}RoleBinding{{ else }}ClusterRoleBinding{{ end }}
metadata:
  name: {{ $role }}
  {{- if $namespace }}
  namespace: {{ $namespace | quote }}
  {{- end }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ if $namespace }}Role{{ else }}ClusterRole{{ end }}
  name: {{ $role }}
subjects: {{- include "trickster-gateway.subject" $ | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
{{- if .Values.secretNamespaceSelector }}
---
# Bind this role only with RoleBindings, one in each labeled namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-secrets
rules: {{- toYaml (get $roles (printf "%s-secrets" $name)).rules | nindent 2 }}
{{- end }}
{{- if .Values.watchNamespaces }}
---
# Cluster-scoped resources.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-cluster
{{ .Files.Get "generated/cluster-rules.yaml" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}-cluster
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}-cluster
subjects: {{- include "trickster-gateway.subject" . | nindent 2 }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-leader-election
  namespace: {{ $.Release.Namespace | quote }}
{{ .Files.Get "generated/leader-election-rules.yaml" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-leader-election
  namespace: {{ $.Release.Namespace | quote }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}-leader-election
subjects: {{- include "trickster-gateway.subject" . | nindent 2 }}
{{- range $level, $role := .Files.Get "generated/user-roles.yaml" | fromYaml }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-{{ $level }}
  {{- if $.Values.aggregateRoles }}
  labels: {{- toYaml $role.labels | nindent 4 }}
  {{- end }}
rules: {{- toYaml $role.rules | nindent 2 }}
{{- end }}
