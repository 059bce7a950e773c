# One replica in the network of the test cluster; every Gateway has a loopback address of its own.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../default
  - class-parameters.yaml
  - address-pool.yaml
configMapGenerator:
  - name: trickster-gateway
    namespace: trickster-gateway
    behavior: replace
    files:
      - trickster-gateway.yaml
patches:
  - target: { kind: Deployment, name: trickster-gateway }
    patch: |
      - op: replace
        path: /spec/replicas
        value: 1
      - op: remove
        path: /spec/minReadySeconds
      - op: add
        path: /spec/template/spec/hostNetwork
        value: true
      - op: add
        path: /spec/template/spec/dnsPolicy
        value: ClusterFirstWithHostNet
      # Sysctls of the network belong to the node here.
      - op: remove
        path: /spec/template/spec/securityContext/sysctls
  - target: { kind: GatewayClass, name: trickster }
    patch: |
      - op: add
        path: /spec/parametersRef
        value:
          group: ''
          kind: ConfigMap
          namespace: trickster-gateway
          name: conformance-class
