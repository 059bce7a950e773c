{{- if .Values.ingressClass.create }}
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: {{ .Values.ingressClass.name }}
spec:
  controller: {{ .Values.controllerName }}
  {{- with omit (.Values.gatewayClass.parameters | default dict) "addressing" }}
  parameters:
    kind: ConfigMap
    scope: Namespace
    namespace: {{ $.Release.Namespace | quote }}
    name: {{ $.Values.ingressClass.name }}-ingress-class
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $.Values.ingressClass.name }}-ingress-class
  namespace: {{ $.Release.Namespace | quote }}
data:
  {{- range $key, $value := . }}
  {{ $key }}: {{ include "trickster-gateway.text" $value | quote }}
  {{- end }}
  {{- end }}
{{- end }}
