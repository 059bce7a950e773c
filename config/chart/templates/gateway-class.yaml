{{- if and .Values.gatewayClass.create (not (include "trickster-gateway.lacksGatewayAPI" .)) }}
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: {{ .Values.gatewayClass.name }}
spec:
  controllerName: {{ .Values.controllerName }}
  {{- if .Values.gatewayClass.parameters }}
  parametersRef:
    group: ''
    kind: ConfigMap
    namespace: {{ .Release.Namespace | quote }}
    name: {{ .Values.gatewayClass.name }}-class
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Values.gatewayClass.name }}-class
  namespace: {{ $.Release.Namespace | quote }}
data:
  {{- range $key, $value := .Values.gatewayClass.parameters }}
  {{ $key }}: {{ include "trickster-gateway.text" $value | quote }}
  {{- end }}
  {{- end }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: {{ .Values.gatewayClass.name }}-dedicated
spec:
  controllerName: {{ .Values.controllerName }}
  parametersRef:
    group: ''
    kind: ConfigMap
    namespace: {{ .Release.Namespace | quote }}
    name: {{ .Values.gatewayClass.name }}-dedicated-class
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Values.gatewayClass.name }}-dedicated-class
  namespace: {{ $.Release.Namespace | quote }}
data:
  addressing: service
  {{- range $key, $value := omit (.Values.gatewayClass.parameters | default dict) "addressing" }}
  {{ $key }}: {{ include "trickster-gateway.text" $value | quote }}
  {{- end }}
{{- end }}
