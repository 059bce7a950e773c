{{- /* With --reuse-values, a release from before this value has none. */ -}}
{{- $isWanted := ne (toString .Values.service.protectHTTPS) "false" }}
{{- if and $isWanted (not (include "trickster-gateway.lacksKind" (list . "admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy"))) }}
{{- $name := include "trickster-gateway.name" . }}
{{- $spec := .Files.Get "generated/https-policy.yaml" | fromYaml }}
{{- $_ := set (first $spec.matchConstraints.resourceRules) "resourceNames" (list $name) }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}-https
spec: {{- toYaml $spec | nindent 2 }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}-https
spec:
  policyName: {{ $name }}-https
  validationActions: [Deny]
{{- end }}
