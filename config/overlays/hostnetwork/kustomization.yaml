# Bare metal: one pod on each node, in the node's network, so that port 80 of every node is port 80 of the gateway.
# Point DNS or a virtual IP (keepalived, MetalLB) to the nodes; see docs/guides/bare-metal.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../default
components:
  - short-delay
patches:
  - target: { kind: Deployment, name: trickster-gateway }
    options: { allowKindChange: true }
    patch: |
      - op: replace
        path: /kind
        value: DaemonSet
      - op: remove
        path: /spec/replicas
      # Two pods cannot have the same ports of a node.
      - op: remove
        path: /spec/strategy
      - op: add
        path: /spec/updateStrategy
        value: { type: RollingUpdate, rollingUpdate: { maxUnavailable: 1 } }
      - op: add
        path: /spec/template/spec/hostNetwork
        value: true
      - op: add
        path: /spec/template/spec/dnsPolicy
        value: ClusterFirstWithHostNet
      # Sysctls of the network belong to the node here. Ports below 1024 need this capability instead, which a container
      # gives to root only.
      - op: replace
        path: /spec/template/spec/securityContext
        value: { runAsUser: 0, runAsGroup: 0, seccompProfile: { type: RuntimeDefault } }
      - op: add
        path: /spec/template/spec/containers/0/securityContext/capabilities/add
        value: [NET_BIND_SERVICE]
