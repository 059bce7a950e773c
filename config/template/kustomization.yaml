# Your installation; see docs/getting-started/install.md. Edit nothing in base/, which every upgrade overwrites.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - base/config/default
  - objects.yaml
components:
  # - base/config/components/ha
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
