commands:
  - run: |
      . ../walks.sh
      mkdir -p ~/my-gateway
      helm get values trickster-gateway -n trickster-gateway -o yaml > ~/my-gateway/installed.yaml
      { echo '# ~/my-gateway/values.yaml' && cat ~/my-gateway/installed.yaml; } | add-lines
      eval "$(printed docs/guides/upgrade.md 'Check the cluster')"
      eval "$(printed docs/guides/upgrade.md Upgrade sh 2)"
      expect_customized trickster-gateway
    timeout: 300
  - run: |
      . ../walks.sh
      eval "$(printed docs/guides/upgrade.md 'Roll back' sh 2)"
      expect_customized trickster-gateway-previous
    timeout: 300
  - run: |
      . ../walks.sh
      eval "$(printed docs/guides/upgrade.md Upgrade sh 2)"
      expect_customized trickster-gateway
    timeout: 300
