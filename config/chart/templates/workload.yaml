{{- $name := include "trickster-gateway.name" . }}
{{- $config := include "trickster-gateway.config" . }}
{{- $claimsCache := and (eq .Values.kind "StatefulSet") .Values.diskCache.enabled (not .Values.diskCache.volume) }}
{{- include "trickster-gateway.checkKindChange" . }}
apiVersion: apps/v1
kind: {{ .Values.kind }}
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "trickster-gateway.selector" . | nindent 4 }}
  # When the kind changes, the old pods must serve until the new ones are ready. Flux cannot wait for that.
  annotations:
    argocd.argoproj.io/sync-options: PruneLast=true
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  {{- if not (or (eq .Values.kind "DaemonSet") (include "trickster-gateway.autoscales" .)) }}
  replicas: {{ .Values.replicas }}
  {{- end }}
  {{- with int (include "trickster-gateway.minReadySeconds" .) }}
  minReadySeconds: {{ . }}
  {{- end }}
  {{- if eq .Values.kind "Deployment" }}
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  {{- else if eq .Values.kind "StatefulSet" }}
  serviceName: {{ $name }}
  podManagementPolicy: Parallel
  {{- if $claimsCache }}
  volumeClaimTemplates:
    # The API server adds apiVersion and kind, which Argo CD would report as a difference.
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: disk-cache }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.diskCache.storageClassName }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources: { requests: { storage: {{ .Values.diskCache.claimSize | quote }} } }
  {{- end }}
  {{- else }}
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: { maxUnavailable: 1 }
  {{- end }}
  selector:
    matchLabels: {{- include "trickster-gateway.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "trickster-gateway.selector" . | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        {{- if .Values.metrics.annotations }}
        prometheus.io/scrape: 'true'
        prometheus.io/port: '8481'
        {{- end }}
        {{- with include "trickster-gateway.scopeChecksum" . }}
        checksum/scope: {{ quote . }}
        {{- end }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      serviceAccountName: {{ $name }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      # Longer than shutdown_delay and shutdown_drain_timeout together.
      terminationGracePeriodSeconds: {{ include "trickster-gateway.gracePeriod" . }}
      {{- if .Values.hostNetwork }}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
      securityContext: {{- include "trickster-gateway.podSecurityContext" . | nindent 8 }}
      containers:
        - name: trickster-gateway
          image: {{ printf "%s:%s" .Values.image.repository (include "trickster-gateway.text" (.Values.image.tag | default .Chart.AppVersion)) | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [run, --config, /etc/trickster-gateway/trickster-gateway.yaml]
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { apiVersion: v1, fieldPath: metadata.name } }
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { apiVersion: v1, fieldPath: metadata.namespace } }
            # For `trickster-gateway purge` in this container.
            - { name: TRICKSTER_TOKEN_FILE, value: /etc/trickster-gateway-token/token }
            # The addresses are equal with hostNetwork, where a terminating pod reports unready at once.
            - name: TRICKSTER_POD_IP
              valueFrom: { fieldRef: { apiVersion: v1, fieldPath: status.podIP } }
            - name: TRICKSTER_NODE_IP
              valueFrom: { fieldRef: { apiVersion: v1, fieldPath: status.hostIP } }
            {{- if .Values.privateCA.configMap }}
            - { name: NODE_EXTRA_CA_CERTS, value: /etc/trickster-gateway-ca/ca.crt }
            - { name: SSL_CERT_FILE, value: /etc/trickster-gateway-ca/ca.crt }
            {{- end }}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- with .Values.extraEnvFrom }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - { name: mgmt, containerPort: 8484 }
            - { name: metrics, containerPort: 8481 }
          startupProbe:
            httpGet: { path: /trickster/ping, port: mgmt }
            periodSeconds: 1
            failureThreshold: 30
          livenessProbe:
            httpGet: { path: /trickster/ping, port: mgmt }
            periodSeconds: 10
            timeoutSeconds: 3
          readinessProbe:
            httpGet: { path: /trickster/ready, port: mgmt }
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 1
          resources: {{- include "trickster-gateway.resources" . | nindent 12 }}
          securityContext: {{- include "trickster-gateway.securityContext" . | nindent 12 }}
          volumeMounts:
            - { name: config, mountPath: /etc/trickster-gateway, readOnly: true }
            - { name: token, mountPath: /etc/trickster-gateway-token, readOnly: true }
            {{- if .Values.diskCache.enabled }}
            - { name: disk-cache, mountPath: /var/cache/trickster-gateway }
            {{- end }}
            {{- if .Values.privateCA.configMap }}
            - { name: private-ca, mountPath: /etc/trickster-gateway-ca, readOnly: true }
            {{- end }}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: config
          configMap: { name: {{ $name }} }
        # Without this Secret, purges through the management port are refused.
        - name: token
          secret: { secretName: {{ .Values.tokenSecret | default (printf "%s-token" $name) | quote }}, optional: true }
        {{- if and .Values.diskCache.enabled (not $claimsCache) }}
        - name: disk-cache
          {{- toYaml (.Values.diskCache.volume | default (dict "emptyDir" dict)) | nindent 10 }}
        {{- end }}
        {{- with .Values.privateCA.configMap }}
        - name: private-ca
          configMap:
            name: {{ . | quote }}
            items: [{ key: {{ $.Values.privateCA.key | quote }}, path: ca.crt }]
        {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints: {{- toYaml . | nindent 8 }}
      {{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
data:
  trickster-gateway.yaml: | {{- $config | nindent 4 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
spec:
  {{- $fewest := ternary .Values.replicas ((.Values.autoscaling | default dict).minReplicas | default 2) (empty (include "trickster-gateway.autoscales" .)) }}
  {{- if and (eq (int $fewest) 1) (eq (toString .Values.podDisruptionBudget.minAvailable) "1") }}
  maxUnavailable: 1
  {{- else }}
  minAvailable: {{ .Values.podDisruptionBudget.minAvailable }}
  {{- end }}
  selector:
    matchLabels: {{- include "trickster-gateway.selector" . | nindent 6 }}
