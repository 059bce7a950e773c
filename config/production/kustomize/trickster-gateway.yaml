# Configuration of the process; see docs/configuration.md.
kubernetes:
  published_service:
    namespace: trickster-gateway
    name: trickster-gateway
  # The namespaces whose certificates and passwords the gateway may read. Each needs a RoleBinding in objects.yaml.
  secret_namespaces: [shop]
  # A namespace with this label and a RoleBinding joins them without a rollout (docs/guides/onboard-a-team.md).
  secret_namespace_selector: { gateway-access: shared }
mgmt:
  listen_address: ''
  listen_port: 8484
  token_file: /etc/trickster-gateway-token/token
  shutdown_delay: 35s
  shutdown_drain_timeout: 30s
metrics:
  listen_port: 8481
