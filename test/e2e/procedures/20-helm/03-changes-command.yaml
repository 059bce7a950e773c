commands:
  - { run: . ../walks.sh; add_redis, timeout: 300 }
  - { run: . ../walks.sh; add_disk, timeout: 400 }
  - { run: . ../walks.sh; restore_record, timeout: 200 }
  - run: stop traffic
  - run: |
      eval "$(printed docs/getting-started/install.md Uninstall sh 2)"
      eval "$(printed docs/getting-started/install.md Uninstall sh 3)"
      kubectl -n trickster-gateway get configmap trickster-gateway-hostnames
