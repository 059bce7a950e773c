apiVersion: apps/v1
kind: Deployment
metadata:
  name: trickster-gateway
  labels: &labels
    app.kubernetes.io/name: trickster-gateway
  # When the kind changes, the old pods must serve until the new ones are ready. Flux cannot wait for that.
  annotations:
    argocd.argoproj.io/sync-options: PruneLast=true
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  replicas: 2
  # A rollout deletes an old pod only after a load balancer can have accepted the node of the new one.
  minReadySeconds: 30
  selector:
    matchLabels: *labels
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels: *labels
      annotations:
        prometheus.io/scrape: 'true'
        prometheus.io/port: '8481'
    spec:
      serviceAccountName: trickster-gateway
      # Longer than shutdown_delay and shutdown_drain_timeout together.
      terminationGracePeriodSeconds: 75
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
        sysctls:
          # Listeners on ports below 1024 without any capability.
          - name: net.ipv4.ip_unprivileged_port_start
            value: '0'
      containers:
        - name: trickster-gateway
          image: trickster-gateway:0.15.0-rc.1
          args: [run, --config, /etc/trickster-gateway/trickster-gateway.yaml]
          env:
            # Without apiVersion, `kubectl apply --server-side` would conflict with an earlier client-side apply.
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
            # An overloaded pod responds slowly, and taking it out of service would overload the others.
            timeoutSeconds: 3
            failureThreshold: 1
          # The cache and the buffers are sized from the limit. The request covers a full cache (512Mi) and two workers.
          resources:
            requests: { cpu: 100m, memory: 768Mi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - { name: config, mountPath: /etc/trickster-gateway, readOnly: true }
            - { name: token, mountPath: /etc/trickster-gateway-token, readOnly: true }
      volumes:
        - name: config
          configMap: { name: trickster-gateway }
        # Without this Secret, purges through the management port are refused.
        - name: token
          secret: { secretName: trickster-gateway-token, optional: true }
