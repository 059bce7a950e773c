# Your installation; see docs/getting-started/production.md. Edit nothing in base/, which every upgrade overwrites.
# Repeat no key: kustomize ignores one of the two without a warning.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - base/config/default
  - objects.yaml
# Set newName to where your cluster finds the image. The tag is the version of base/.
images:
  - { name: trickster-gateway, newName: registry.example.com/team/trickster-gateway }
configMapGenerator:
  - name: trickster-gateway
    namespace: trickster-gateway
    behavior: replace
    files: [trickster-gateway.yaml]
patches:
  - { path: gateway-class.yaml, target: { kind: GatewayClass, name: trickster } }
  - { path: ingress-class.yaml, target: { kind: IngressClass, name: trickster } }
  - { path: service.yaml, target: { kind: Service, name: trickster-gateway } }
  - { path: workload.yaml, target: { group: apps, name: trickster-gateway } }
  # For monitoring, set release to the name of your kube-prometheus-stack release.
  - target: { kind: PodMonitor|PrometheusRule }
    patch: |
      kind: PodMonitor
      metadata: { name: trickster-gateway, labels: { release: kube-prometheus-stack } }
components:
  - base/config/components/ha
  - base/config/components/narrow-role
  - base/config/components/network-policy
  # With the Prometheus Operator, uncomment the next line.
  # - base/config/components/monitoring
