# A user with the role edit in one namespace runs every command, and sees nothing of the other team.
commands:
  - run: |
      . "$REPOSITORY/test/e2e/cases/45-team-queries/users.sh"
      add_user edit
      add_user view
      k patch gateway edge --type=json -p '[{"op":"replace","path":"/spec/listeners/0/allowedRoutes/namespaces/from","value":"All"}]'
      kubectl apply -n e2e-rival -f - <<YAML
      apiVersion: gateway.networking.k8s.io/v1
      kind: HTTPRoute
      metadata: { name: rival }
      spec:
        parentRefs: [{ name: edge, namespace: $NAMESPACE }]
        hostnames: [rival.$CASE.test]
        rules: [{ filters: [{ type: RequestRedirect, requestRedirect: { hostname: rival.example } }] }]
      YAML
  - run: |
      request "http://any/page?cc=max-age=600" --host shop.$CASE.test --at every --response-header 'x-trickster-result=status=hit'
      request "http://any/rival-path" --host rival.$CASE.test --at every --status 302
    retry: true
    timeout: 30
  - run: . "$REPOSITORY/test/e2e/cases/45-team-queries/users.sh"; as edit "$(guide 1)"
    expect: ['ok  HTTPRoute e2e-.*/storefront on Gateway edge']
    reject: [rival, Warning]
  - run: . "$REPOSITORY/test/e2e/cases/45-team-queries/users.sh"; as edit "$(guide 2)"
    expect: ['TricksterCachePolicy e2e-.*/storefront', '\d+ ready']
  - run: . "$REPOSITORY/test/e2e/cases/45-team-queries/users.sh"; as edit "kubectl trickster -n $NAMESPACE explain http://rival.$CASE.test/"
    expect: ['No route in namespace e2e-team-queries matches']
    reject: [e2e-rival, rival.example]
  - run: |
      . "$REPOSITORY/test/e2e/cases/45-team-queries/users.sh"
      send_traffic
      lines=$(as edit "$(guide 3)" | head -n 30)
      echo "$lines"
      echo "replicas: $(echo "$lines" | grep -o 'replica=\S*' | sort -u | wc -l)"
    timeout: 90
    expect: ['200 .* hit +GET shop\..*/page\?cc=… ', 'replicas: 2']
    reject: [rival]
  - run: . "$REPOSITORY/test/e2e/cases/45-team-queries/users.sh"; as edit "$(guide 4)"
    expect: ['In memory: 2 objects']
    reject: [default/memory]
  - run: |
      . "$REPOSITORY/test/e2e/cases/45-team-queries/users.sh"
      send_traffic
      as edit "$(guide 5)"
    timeout: 60
    expect: ['Observed trickster-gateway-\S+ for', 'HTTPRoute e2e-.*/storefront: \d+ request']
    reject: [rival]
  # The history and the figures of the last minutes.
  - run: |
      . "$REPOSITORY/test/e2e/cases/45-team-queries/users.sh"
      request "http://any/page?status=503" --host shop.$CASE.test --at every --status 503
      as edit "$(printed docs/guides/kubectl-plugin.md 'Find a past error' | sed "s/-n shop/-n $NAMESPACE/; s/ --user ann//")" 2>&1
    expect:
      [
        'Z 503 .* GET shop\..*/page\?status=… .*backend=Service/e2e-',
        'The history has the failed and slow requests',
      ]
    reject: [rival]
  - run: |
      . "$REPOSITORY/test/e2e/cases/45-team-queries/users.sh"
      as edit "$(printed docs/guides/kubectl-plugin.md 'Compare routes and backends' | sed "s/-n shop/-n $NAMESPACE/")"
    expect: ['REQ/S', '% .* HTTPRoute e2e-.*/storefront']
    reject: [rival]
  # The policy targets the Gateway, so it has also checked the other team's requests.
  - run: . "$REPOSITORY/test/e2e/cases/45-team-queries/users.sh"; as edit "$(guide 6)"
    expect: ['e2e-.*/limits rateLimits\[0\]', 'It would have refused [1-9]', 'HTTPRoute/e2e-.*/storefront']
    reject: [rival, others]
  - run: |
      . "$REPOSITORY/test/e2e/cases/45-team-queries/users.sh"
      cd "$STATE"
      cat > route.yaml <<YAML
      apiVersion: gateway.networking.k8s.io/v1
      kind: HTTPRoute
      metadata: { name: storefront }
      spec:
        parentRefs: [{ name: edge }]
        hostnames: [shop.$CASE.test]
        rules: [{ backendRefs: [{ name: orign, port: 80 }] }]
      YAML
      as edit "$(guide 7)"
      check=$(printed docs/guides/diff.md 'With rights in one namespace' | sed "s/-n shop/-n $NAMESPACE/; s/cart.yaml/route.yaml/")
      as edit "$check" || echo "exit $?"
    timeout: 60
    expect:
      - 'UNREACHABLE  http://shop\..*origin:80 → status 500'
      - 'INCONCLUSIVE  Gateway e2e-.*/edge: it admits other namespaces'
      - 'exit 1'
    reject: [rival, 'INCONCLUSIVE  [A-Z]\w+: you may not list', 'not alone']
  # The plugin deletes its queries, also when it is interrupted.
  - run: . "$REPOSITORY/test/e2e/cases/45-team-queries/users.sh"; as edit "timeout 8 $(guide 3)" || true
    expect: [Waiting for requests]
  - run: '[ -z "$(k get tricksterqueries -o name)" ]'
    retry: true
    timeout: 15
  # RBAC decides.
  - run: |
      . "$REPOSITORY/test/e2e/cases/45-team-queries/users.sh"
      as edit "kubectl trickster tail -n e2e-rival" 2>&1 || echo "exit $?"
      as edit "kubectl trickster tail" 2>&1 || echo "exit $?"
    expect: ['You need the role edit.* in namespace e2e-rival\.\s+exit 3', 'add -n NAMESPACE.*\s+exit 3']
  - run: |
      . "$REPOSITORY/test/e2e/cases/45-team-queries/users.sh"
      as view "kubectl get -n $NAMESPACE trickstercachepolicies,httproutes -o name"
      as view "kubectl get -n $NAMESPACE tricksterqueries" 2>&1 || true
      as view "$(guide 3)" 2>&1 || echo "exit $?"
    expect: ['trickstercachepolicy.*/storefront', 'cannot list resource "tricksterqueries"', 'exit 3']
  # The gateway deletes a query that nobody else does.
  - run: |
      echo '{"apiVersion":"trickstercache.org/v1alpha1","kind":"TricksterQuery","metadata":{"name":"left"},"spec":{"command":"status","ttlSeconds":5}}' | k create -f -
      k wait --for=delete tricksterquery/left --timeout=30s
    timeout: 60
  # Without the CRD, and then without the permission to read it, new pods become ready and operators keep their commands.
  - run: |
      kubectl delete crd tricksterqueries.trickstercache.org
      kubectl get clusterrole trickster-gateway -o yaml | grep -vx ' *- tricksterqueries' | kubectl replace -f -
      kubectl -n trickster-gateway rollout restart deployment/trickster-gateway
      rolled-out
      request "http://any/page" --host shop.$CASE.test --at every --status 200
      kubectl trickster status -n $NAMESPACE --fail-on-problems
      kubectl trickster cache -n $NAMESPACE || true
    timeout: 240
    expect: ['ok  HTTPRoute e2e-.*/storefront', 'apply the CRDs and roles']
  - run: |
      kubectl apply -k "$REPOSITORY/config/crd"
      kubectl -n trickster-gateway rollout restart deployment/trickster-gateway
      rolled-out
      request "http://any/page" --host shop.$CASE.test --at every --status 200
      kubectl trickster status
    timeout: 240
    expect: ['Missing RBAC permission: .* "tricksterqueries"']
  - run: kubectl kustomize "$REPOSITORY/config/default" | kubectl apply -f -
  - run: . "$REPOSITORY/test/e2e/cases/45-team-queries/users.sh"; as edit "$(guide 1)"
    retry: true
    timeout: 120
    expect: ['ok  HTTPRoute e2e-.*/storefront']
    reject: [Warning]
  - run: kubectl delete namespace e2e-rival --wait=false
