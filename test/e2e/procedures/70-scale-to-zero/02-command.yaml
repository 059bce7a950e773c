# Follows the guide. Only the time until the site sleeps is shortened.
commands:
  - run: printed docs/guides/scale-to-zero.md 'Create the policies' yaml | kubectl apply -f -
  - run: |
      curl -fsS http://prometheus-operated.monitoring.svc:9090/api/v1/query --data-urlencode 'query=count(trickster_backend_queue_length)'
    expect: [',"2"\]']
    retry: true
    timeout: 90
  - run: |
      printed docs/guides/scale-to-zero.md 'Create the ScaledObject' yaml |
        sed 's/\[2m\]/[20s]/; s/cooldownPeriod: 300/cooldownPeriod: 10/' | kubectl apply -f -
  - run: |
      GATEWAY=$(replicas | sed -n 1p)
      eval "$(printed docs/guides/scale-to-zero.md 'Verify')"
    expect: ['200 OK.*status=kmiss.*condition met.*200 OK.*status=(hit|stale).*200 OK.*"path":"/cart"']
    timeout: 400
