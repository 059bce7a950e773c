# Comes last, because it replaces the Deployment with a StatefulSet.
commands:
  - run: |
      new-folder
      printed docs/guides/persistent-cache.md 'Mount a volume' yaml | add-lines
      printed docs/guides/persistent-cache.md 'Mount a volume' yaml 2 | add-lines
      eval "$(printed docs/getting-started/install.md 'Apply a change')"
      eval "$(printed docs/guides/persistent-cache.md 'Mount a volume' sh 2) --cascade=foreground"
    timeout: 180
  - run: kubectl -n trickster-gateway get persistentvolumeclaims -o name
    expect: [disk-cache-trickster-gateway-0, disk-cache-trickster-gateway-1]
  - run: request "http://any/page?cc=max-age=3600" --host shop.$CASE.test --at every --response-header 'x-trickster-result=status=hit'
    retry: true
  # kubectl can wait forever for an object that is recreated under its name. `replicas` leaves out terminating pods.
  - run: kubectl -n trickster-gateway delete pod trickster-gateway-0 trickster-gateway-1 --wait=false
  - run: '[ "$(replicas | wc -l)" = 2 ]'
    retry: true
    timeout: 90
  # The first request to each new pod is a hit, and the origin has served the page only once for each replica.
  - run: request "http://any/page?cc=max-age=3600" --host shop.$CASE.test --at every --response-header 'x-trickster-result=status=hit' --body '"served":[12]\b'
  # A replica is away during a purge, and the CachePurge is gone when it returns.
  - run: |
      kubectl -n trickster-gateway scale statefulset/trickster-gateway --replicas 1
      kubectl -n trickster-gateway wait --for delete pod/trickster-gateway-1 --timeout=60s
      echo '{ "apiVersion": "trickstercache.org/v1alpha1", "kind": "CachePurge", "metadata": { "name": "all" },
        "spec": { "everything": true } }' | k apply -f -
      k wait --for condition=Complete cachepurge/all --timeout=60s
      k delete cachepurge/all
      kubectl -n trickster-gateway scale statefulset/trickster-gateway --replicas 2
    timeout: 150
  - run: '[ "$(replicas | wc -l)" = 2 ]'
    retry: true
    timeout: 90
  - run: request "http://any/page?cc=max-age=3600" --host shop.$CASE.test --at every --response-header 'cache-status=fwd='
  # The API server accepts the chart's variant.
  - run: |
      printed docs/guides/persistent-cache.md 'Mount a volume' yaml 3 |
        HELM=helm3 helm template disk "$REPOSITORY/config/chart" --namespace "$NAMESPACE" --values - --show-only templates/workload.yaml |
        k create --dry-run=server -f - -o yaml
    expect: ['kind: StatefulSet', 'volumeClaimTemplates:.*storage: 10Gi']
