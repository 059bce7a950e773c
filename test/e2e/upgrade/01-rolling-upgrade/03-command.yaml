commands:
  - run: |
      k wait gateway edge secure in-cluster internal --for=condition=Programmed --timeout=10s
      request "http://any/" --host shop.$CASE.test --at every --status 200
      request "https://any/" --host shop.$CASE.test --at every --status 200 --subject shop
      request "http://any/" --host members.test --at every --status 401
      request "http://any:$(pod-port internal)/" --host admin.test --at every --status 200
      request "http://any:$(pod-port in-cluster)/" --host api.test --at every --status 200
      request "http://$(address)/" --host shop.$CASE.test --status 200
      request "http://$(address internal)/" --host admin.test --status 200
      request "http://$(address in-cluster)/" --host api.test --status 200
    retry: true
    timeout: 90
  # This release's plugin reads the old pods, and its `validate` names the Gateway that is refused.
  - run: kubectl trickster status -n $NAMESPACE
    expect: ['ok  HTTPRoute e2e-.*/shop on Gateway edge']
  - run: |
      k get gatewayclass,gateways -o yaml | "$NODE" "$REPOSITORY/dist/src/main.js" validate - || echo "exit $?"
    expect: ['refused.*aws-load-balancer-scheme.*trickster-dedicated', 'exit 1']
  # The upgrade would lose nothing, unless a new configuration stopped watching this namespace.
  - run: eval "$(printed docs/guides/upgrade.md 'Check the cluster') --strict"
    expect: ['8 served objects compared; nothing would stop']
    timeout: 120
  - run: |
      echo 'kubernetes: { watch_namespaces: [default] }' >"$STATE/narrow.yaml"
      "$NODE" "$REPOSITORY/dist/src/main.js" validate --cluster --config "$STATE/narrow.yaml" || echo "exit $?"
    expect: ['Ingress e2e-.*/members\n  path / for members.test on port 80 would not be served', 'exit 1']
    timeout: 120
  - { run: 'load "http://$(address)/shop" --host shop.$CASE.test --rate 40', background: route }
  - { run: 'load "http://$(address)/?cc=max-age=2" --host shop.$CASE.test --rate 40', background: cached }
  - { run: 'load "http://$(address)/" --host members.test --rate 20 --expect 401', background: anonymous }
  - { run: 'load "http://$(address in-cluster)/api" --host api.test --rate 20', background: in-cluster }
  - { run: 'load "http://$(address internal)/admin" --host admin.test --rate 20', background: internal }
  - { run: 'load "http://$(address)/" --host admin.test --rate 20 --expect 404', background: hidden }
  - run: for path in /shop /api /admin; do origin-served $path 10; done
    timeout: 90
  - run: |
      new-folder
      eval "$(printed docs/guides/upgrade.md Upgrade)"
  - run: rolled-out
    timeout: 220
  - run: kubectl -n trickster-gateway get pods -o jsonpath='{.items[*].spec.containers[*].image}'
    reject: [previous]
  # A new replica leads, because it writes the status of a change. The traffic continues under it.
  - run: |
      k patch httproute shop --type json -p '[{"op": "add", "path": "/spec/hostnames/-", "value": "new.'$CASE'.test"}]'
      k wait httproute shop --for='jsonpath={.status.parents[0].conditions[0].observedGeneration}=2' --timeout=50s
  - run: origin-served /shop 50
    timeout: 90
  - run: stop route
  - run: stop cached
  - run: stop anonymous
  - run: stop in-cluster
  - run: stop internal
  - run: stop hidden
  - run: request "https://any/" --host shop.$CASE.test --at every --status 200 --subject shop
  - run: request "http://any/" --host members.test --at every --status 200 --header "authorization=Basic $(printf alice:secret | base64)"
  # The new roles cover every kind that this release reads.
  - run: kubectl trickster status -A
    reject: [Missing RBAC]
