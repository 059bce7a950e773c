# The gateway's image. To install from a clone, build one with `make image`, push it, and name it here.
image:
  # Without a tag. A chart from a release names its published image.
  repository: trickster-gateway
  # Defaults to the chart's version.
  tag: ''
  # When the kubelet pulls the image.
  pullPolicy: IfNotPresent
# Secrets for a private registry, such as { name: registry }.
imagePullSecrets: []

# Deployment; DaemonSet for one pod on each node; or StatefulSet for a persistent diskCache for each replica.
kind: Deployment
# The number of pods, unless autoscaling is on or kind is DaemonSet.
replicas: 2
# A HorizontalPodAutoscaler instead of replicas; needs metrics-server. It raises the default CPU request to one core.
autoscaling:
  enabled: false
  minReplicas: 2
  maxReplicas: 10
  # Of the CPU request.
  targetCPUUtilizationPercentage: 50
# Listen on the node's ports 80 and 443. Use with kind: DaemonSet.
hostNetwork: false
# Leave the user and group IDs to the cluster, as OpenShift's restricted security context constraints require.
openShift: false
# Fields that replace those of the pod's security context.
podSecurityContext: {}
# Fields that replace those of the container's security context.
securityContext: {}

# spec.controllerName of the GatewayClasses that this release serves. Two releases in one cluster need different ones.
controllerName: trickstercache.org/gateway-controller
# The GatewayClass that Gateways name.
gatewayClass:
  create: true
  name: trickster
  # Class parameters (docs/reference/class-parameters.md), such as filters: true. All but addressing also apply to the
  # dedicated class and the IngressClass.
  parameters: {}

# The IngressClass that Ingresses name.
ingressClass:
  create: true
  name: trickster

# Serve only these namespaces, with a Role in each instead of a ClusterRole. Empty means all.
# gatewayClass.parameters and the dedicated class need the release's namespace in the list.
watchNamespaces: []
# Read Secrets only in these namespaces and the release's own, with a Role in each.
# If this and secretNamespaceSelector are empty, all are read.
secretNamespaces: []
# Read Secrets in the namespaces with these labels too. Each needs a RoleBinding; see docs/guides/onboard-a-team.md.
secretNamespaceSelector: {}
# Create and patch Services only in the release's namespace. See docs/guides/narrow-role.md for both.
confineServiceWrites: false
# Add routes, policies and kubectl trickster -n to the built-in roles view, edit and admin.
aggregateRoles: true
# Let routes from several namespaces share a hostname.
crossNamespacePaths: false
# Serve HTTP/3 on HTTPS listeners, and add port 443/UDP to the Service. The load balancer must support mixed protocols.
# To change this in an existing release, follow docs/guides/http3.md.
http3: false
# The Service (namespace/name) whose addresses Gateways report. Defaults to the release's Service.
publishService: ''

# Merged into the configuration file (docs/configuration.md). It overrides watchNamespaces, but not the two values for Secrets.
config: {}

# The Service in front of the listeners. Its fields mean the same as in Kubernetes.
service:
  type: LoadBalancer
  annotations: {}
  labels: {}
  externalIPs: []
  loadBalancerIP: ''
  loadBalancerClass: ''
  loadBalancerSourceRanges: []
  # By default Local for the type LoadBalancer, which keeps the client's address. Cluster for other types, and if every
  # port is TCP and has proxy_protocol in config.listeners.
  externalTrafficPolicy: ''
  # PreferDualStack or RequireDualStack for IPv4 and IPv6.
  ipFamilyPolicy: ''
  ipFamilies: []
  # Fixed node ports. By default, Kubernetes chooses them.
  nodePorts: { http: null, https: null }
  # The listener ports behind the Service's ports 80 and 443. If the load balancer terminates TLS, set https: 80.
  targetPorts: { http: 80, https: 443 }
  # Listener ports other than 80 and 443, such as { name: web, port: 8080 }, optionally with protocol, nodePort and targetPort.
  extraPorts: []
  # Installs an admission policy that rejects a patch that would remove 443/TCP while it adds or removes 443/UDP.
  protectHTTPS: true
  # Confirms that the upgrade to this revision replaces the Service. The chart tells you when to set it.
  replaceInRevision: 0

# The cache and the buffers are sized from the limit. The request covers a full cache (512Mi) and two workers.
resources:
  requests: { cpu: 100m, memory: 768Mi }
  limits: { memory: 2Gi }

# By default mgmt.shutdown_delay plus mgmt.shutdown_drain_timeout plus 10 seconds.
terminationGracePeriodSeconds: null
# How long a rollout waits for the load balancer to accept each new pod. By default 30, and 0 with hostNetwork.
minReadySeconds: null

# Name of the Secret with the management token. By default <release name>-token; the Secret is optional.
tokenSecret: ''

# A second tier on disk for the default cache.
diskCache:
  enabled: false
  # The size limit of the cached responses.
  maxSize: 1Gi
  # A volume source. An emptyDir survives container restarts; a hostPath survives upgrades of a DaemonSet.
  volume: {}
  # With kind: StatefulSet and no volume, each replica claims a volume of this size. Make it a tenth larger than maxSize.
  claimSize: 2Gi
  # Empty means the cluster's default.
  storageClassName: ''

# CA certificates (PEM) to trust beside the system's, from a ConfigMap in the release's namespace.
privateCA:
  configMap: ''
  key: ca.crt

# Limits the management port to pods of the release's namespace. All other ports stay open.
networkPolicy:
  create: false
  # More peers that may reach the management port.
  managementFrom: []

# Added to the container's env.
extraEnv: []
# Added to the container's envFrom.
extraEnvFrom: []
# Added to the pod's volumes.
extraVolumes: []
# Added to the container's volumeMounts.
extraVolumeMounts: []

# With a single replica, 1 lets that pod be evicted, so that nodes can be drained. 100% forbids it.
podDisruptionBudget:
  minAvailable: 1
# Added to the annotations of each pod.
podAnnotations: {}
# Added to the labels of each pod.
podLabels: {}
# The pods' PriorityClass.
priorityClassName: ''
# Run only on nodes with these labels.
nodeSelector: {}
# Node taints that the pods tolerate.
tolerations: []
# The pods' affinity rules.
affinity: {}
# How the pods are spread over nodes or zones.
topologySpreadConstraints: []

# Objects for Prometheus and Grafana (docs/guides/monitoring.md).
metrics:
  # Adds the prometheus.io/scrape annotations to the pods.
  annotations: true
  # The name of your kube-prometheus-stack release. Its Prometheus reads only objects with the label release: <name>.
  prometheusRelease: ''
  # Needs the Prometheus Operator.
  podMonitor:
    create: false
    labels: {}
    # For nginx_metrics, the same as in the ServiceMonitor of ingress-nginx (docs/reference/ingress-nginx-metrics.md).
    honorLabels: false
  # Alert rules. Needs the Prometheus Operator.
  prometheusRule:
    create: false
    labels: {}
    # Where your team reads docs/guides/runbook.md. Each alert links to a section of it.
    runbookUrl: docs/guides/runbook.md
    # Names of alerts to leave out.
    disabled: []
  # A ConfigMap with three dashboards, for Grafana's dashboard sidecar.
  grafanaDashboards:
    create: false
    # In addition to grafana_dashboard: '1'.
    labels: {}
    annotations: {}
