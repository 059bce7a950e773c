commands:
  - run: request "http://any/page?cc=max-age=600&set=Cache-Tag:product-7" --host shop.$CASE.test --at every --response-header 'x-trickster-result=status=kmiss'
  - run: request "http://any/other?cc=max-age=600" --host shop.$CASE.test --at every --response-header 'x-trickster-result=status=hit'
  - run: k describe cachepurge release
    expect: ['Events:.*Normal.*Purged']
    retry: true
    timeout: 15
  # A purge is carried out once.
  - run: k patch cachepurge release --type merge -p '{"spec":{"tags":["product-8"]}}' 2>&1 || true
    expect: ['create a new CachePurge']
  - run: |
      echo "
      apiVersion: trickstercache.org/v1alpha1
      kind: CachePurge
      metadata: { name: nothing }
      spec: { soft: true }" | k apply -f - 2>&1 || true
    expect: ['must set urls, prefixes, hosts, tags or everything']
