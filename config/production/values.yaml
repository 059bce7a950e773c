# All values of your release; see docs/getting-started/production.md.
# Set the repository where your cluster finds the image. The tag is the version of the chart.
image:
  repository: registry.example.com/team/trickster-gateway

replicas: 3
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
    nodeTaintsPolicy: Honor
    matchLabelKeys: [pod-template-hash]
    labelSelector:
      matchLabels:
        app.kubernetes.io/name: trickster-gateway

resources:
  requests: { cpu: '1', memory: 2Gi }
  limits: { memory: 2Gi }

networkPolicy: { create: true }

# The namespaces whose certificates and passwords the gateway may read.
secretNamespaces: [shop]
# A namespace with this label and a RoleBinding joins them without a rollout (docs/guides/onboard-a-team.md).
secretNamespaceSelector: { gateway-access: shared }
confineServiceWrites: true

# With the Prometheus Operator, uncomment the next line, and name your release of kube-prometheus-stack in it.
# metrics: { prometheusRelease: kube-prometheus-stack, podMonitor: { create: true }, prometheusRule: { create: true }, grafanaDashboards: { create: true } }
