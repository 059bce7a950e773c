# Your installation; see docs/getting-started/install.md. Edit nothing in base/, which every upgrade overwrites.
# Repeat no key: kustomize ignores one of the two without a warning.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - base/config/default
  - objects.yaml
# Set newName to where your cluster finds the image. The tag is the version of base/.
images:
  - { name: trickster-gateway, newName: trickster-gateway }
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
components:
  # - base/config/components/ha
