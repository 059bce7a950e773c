commands:
  - run: |
      . ../production.sh
      kubectl create namespace shop
      eval "$(printed docs/getting-started/production.md '1. Install the example')"
      eval "$(printed docs/getting-started/install.md 'Apply the folder')"
      expect_production
      add_monitoring kustomization.yaml
    timeout: 400
  - { run: . ../production.sh; onboard_team, timeout: 400 }
