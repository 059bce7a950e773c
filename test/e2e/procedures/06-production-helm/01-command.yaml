commands:
  - run: |
      . ../production.sh
      kubectl create namespace shop
      eval "$(printed docs/getting-started/production.md '1. Install the example' sh 2)"
      eval "$(printed docs/getting-started/install.md 'Install with Helm')"
      expect_production
      add_monitoring values.yaml
    timeout: 400
  - { run: . ../production.sh; onboard_team, timeout: 400 }
  # After a manual change, Helm 4 needs the flag that the page names.
  - run: |
      . ../production.sh
      kubectl -n trickster-gateway scale deployment trickster-gateway --replicas 2
      { apply_change 2>&1 || true; } | matches conflict
      eval "$(printed docs/getting-started/install.md 'Apply a change' sh 2) --force-conflicts"
      eventually has_three_replicas
      kubectl -n trickster-gateway scale deployment trickster-gateway --replicas 2
      eval "$(printed docs/guides/upgrade.md 'Roll back' sh 2) --force-conflicts"
      eventually has_three_replicas
    timeout: 200
  # Helm 3 installs without a load balancer.
  - run: |
      . ../production.sh
      eval "$(printed docs/getting-started/install.md Uninstall sh 2)"
      printf '# ~/my-gateway/values.yaml\nservice: { loadBalancerClass: example.com/none }\n' | add-lines
      export HELM=helm3
      eval "$(printed docs/getting-started/install.md 'Install with Helm')"
      helm status trickster-gateway -n trickster-gateway | matches 'STATUS: deployed'
      [ -z "$(kubectl -n trickster-gateway get service trickster-gateway -o jsonpath='{.status.loadBalancer.ingress}')" ]
    timeout: 200
