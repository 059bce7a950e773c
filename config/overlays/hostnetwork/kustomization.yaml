# Bare metal: one pod on each node, in the node's network, so that port 80 of every node is port 80 of the gateway.
# Point DNS or a virtual IP (keepalived, MetalLB) to the nodes; see docs/guides/bare-metal.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../default
components:
  - short-delay
  - ../../components/hostnetwork
