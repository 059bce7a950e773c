{{- if .Values.networkPolicy.create }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "trickster-gateway.name" . }}
  namespace: {{ $.Release.Namespace | quote }}
spec:
  podSelector:
    matchLabels: {{- include "trickster-gateway.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # Listeners may use any port. The usual ones are named for network plugins that do not support endPort.
    - ports:
        - { protocol: TCP, port: 80 }
        - { protocol: TCP, port: 443 }
        - { protocol: TCP, port: 8481 }
        - { protocol: TCP, port: 1, endPort: 8483 }
        - { protocol: TCP, port: 8485, endPort: 65535 }
        - { protocol: UDP }
    - ports:
        - { protocol: TCP, port: 8484 }
      from:
        - podSelector: {}
        {{- with .Values.networkPolicy.managementFrom }}{{ toYaml . | nindent 8 }}{{ end }}
{{- end }}
