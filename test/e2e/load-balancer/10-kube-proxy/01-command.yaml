# The README's installation serves the sample through a rollout and a scale-down, behind the real kube-proxy and a load
# balancer that needs 20 s to notice a change. Every new pod starts on a node that had none.
commands:
  - run: rm "$STATE/skip-min-ready"; . ./nodes.sh; add_nodes
  - run: bash -euc '. ./nodes.sh; run_kube_proxies'
    background: kube-proxy
  # The test cluster already has the image and the Gateway API.
  - run: |
      cd "$REPOSITORY"
      trap 'kill $(jobs -p)' EXIT
      eval "$(printed README.md 'Install in a cluster' | grep -v -e '^make image$' -e '^kind load ' -e '/experimental-install.yaml$')"
    expect: ['HTTP/1.1 200 OK', 'status=kmiss']
    timeout: 240
  - run: bash -euc '. ./nodes.sh; run_load_balancer'
    background: load-balancer
  - run: . ./nodes.sh; logged 2 'is accepted'
    retry: true
  - run: ip netns exec outside load http://127.0.0.1/hello --host shop.example.com --rate 20
    background: load
  - run: kubectl -n trickster-gateway rollout restart deployment/trickster-gateway && rolled-out
    timeout: 240
  - run: kubectl -n trickster-gateway scale deployment/trickster-gateway --replicas 1 && rolled-out
    timeout: 90
  - run: stop load
  - run: . ./nodes.sh; logged 3 'is removed'
  # The rollout deleted each old pod only after the load balancer had accepted its replacement.
  - run: . ./nodes.sh; grep 'fails its check' "$LOG"
    expect: ['^[^\n]*nodes: [23]\n[^\n]*nodes: [23]\n']
