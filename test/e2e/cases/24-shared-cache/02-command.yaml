# What one replica has fetched, the other one has as well: the origin is asked once.
commands:
  - run: k rollout status deployment/redis --timeout=60s
  - run: |
      configure "caches: { default: { provider: redis, redis: { endpoint: redis.$NAMESPACE.svc.cluster.local } } }"
    timeout: 140
  - run: request "http://any/page-$RANDOM?cc=max-age=600" --host shop.$CASE.test --at every --status 200 --body '"served":1[,}]'
    retry: true
    timeout: 60
  # Both have it in memory, and Redis has it.
  - run: |
      request "http://any/page?cc=max-age=600&set=Cache-Tag:product-7" --host shop.$CASE.test --at every \
        --response-header 'x-trickster-result=status=hit' >${STATE}/e2e-shared-page
    retry: true
    timeout: 30
