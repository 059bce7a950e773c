# Grafana dashboards as a ConfigMap with the label that Grafana's dashboard sidecar watches.
# `make chart` generates the JSON files from hack/monitoring/boards.ts.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  - name: trickster-gateway-dashboards
    namespace: trickster-gateway
    files:
      - trickster-traffic.json
      - trickster-cache.json
      - trickster-control-plane.json
    options:
      disableNameSuffixHash: true
      labels:
        app.kubernetes.io/name: trickster-gateway
        grafana_dashboard: '1'
      # Flux would take Grafana's variables for its own.
      annotations:
        kustomize.toolkit.fluxcd.io/substitute: disabled
