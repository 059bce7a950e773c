# A DaemonSet in the nodes' network, so that port 80 of every node is port 80 of the gateway. It excludes autoscaling
# and disk-cache. See docs/guides/bare-metal.md#host-network.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { group: apps, name: trickster-gateway }
    options: { allowKindChange: true }
    patch: |
      - op: replace
        path: /kind
        value: DaemonSet
      - op: remove
        path: /spec/replicas
      - op: remove
        path: /spec/minReadySeconds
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
