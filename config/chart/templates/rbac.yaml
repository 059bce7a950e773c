{{- $name := include "trickster-gateway.name" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
{{- $files := dict $name "read" (printf "%s-status" $name) "status" }}
{{- if .Values.config.kubernetes }}{{ if .Values.config.kubernetes.read_only }}{{ $files = dict $name "read" }}{{ end }}{{ end }}
{{- range $role, $rules := $files }}
{{- range $namespace := $.Values.watchNamespaces | default (list "") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ if $namespace }}Role{{ else }}ClusterRole{{ end }}
metadata:
  name: {{ $role }}
  {{- if $namespace }}
  namespace: {{ $namespace }}
  {{- end }}
{{ $.Files.Get (printf "generated/%s-rules.yaml" $rules) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ if $namespace }}RoleBinding{{ else }}ClusterRoleBinding{{ end }}
metadata:
  name: {{ $role }}
  {{- if $namespace }}
  namespace: {{ $namespace }}
  {{- end }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ if $namespace }}Role{{ else }}ClusterRole{{ end }}
  name: {{ $role }}
subjects: {{- include "trickster-gateway.subject" $ | nindent 2 }}
{{- end }}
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
{{ .Files.Get "generated/leader-election-rules.yaml" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-leader-election
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}-leader-election
subjects: {{- include "trickster-gateway.subject" . | nindent 2 }}
