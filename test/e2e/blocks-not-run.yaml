# The manual's sh blocks with kubectl or helm that no case runs, by page and heading. `Heading #2` is the second block there.
docs/getting-started/install.md:
  Install the Gateway API: The test cluster cannot reach GitHub. It installs these CRDs from their Go module.
docs/guides/advise.md:
  Observe traffic: It observes for ten minutes, and changes nothing.
docs/guides/backend-tls.md:
  Verify: It changes nothing, and needs the reader's own TLS backend.
docs/guides/capacity.md:
  Scale with the CPU load: It changes nothing, and needs metrics-server.
  'Scale with the CPU load #2': It opens an editor.
docs/guides/filters.md:
  Check types and test: It needs the reader's own filter and test file.
docs/guides/kubectl-plugin.md:
  Install the plugin: It needs krew.
docs/guides/maintenance.md:
  End the maintenance: It only deletes the policy, as traffic-guides.test.ts does without a cluster.
docs/guides/purge.md:
  'Purge across namespaces #2': Pods of the test cluster do not have the image's PATH.
docs/guides/runbook.md:
  TricksterHighErrorRate: It changes nothing. 35-kubectl-plugin and 45-team-queries run these commands.
  TricksterRouteFailingOver: It changes nothing. 35-kubectl-plugin runs the command.
docs/guides/telemetry-policy.md:
  Verify: It changes nothing, and needs the reader's own collector.
docs/guides/validate.md:
  Validate manifests: It uses no cluster, and needs the reader's own chart.
docs/guides/xbackend.md:
  An external host: It changes nothing, and needs a host outside the cluster.
docs/reference/commands.md:
  Shell completion: It is a script for the reader's shell, and uses no cluster.
docs/migrate/other-gateways.md:
  'Convert Envoy Gateway or Traefik #2': It needs the reader's own gateway. make test-traefik lets the API server check such output.
  Leave Traefik on k3s: It changes nothing, and the case first-request runs the same command.
  'Leave Traefik on k3s #2': It needs k3s. make test-traefik applies it to two Services.
  'Leave Traefik on k3s #3': It needs k3s. make test-traefik applies it to two Services.
