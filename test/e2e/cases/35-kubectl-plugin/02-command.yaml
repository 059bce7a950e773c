# The plugin reaches both replicas through the API server, with no change to their configuration.
commands:
  - run: request "http://any/page?cc=max-age=600" --host shop.$CASE.test --at every --response-header 'x-trickster-result=status=hit'
    retry: true
    timeout: 30
  - run: kubectl trickster status -n $NAMESPACE
    expect: ['ok  HTTPRoute e2e-.*/shop on Gateway edge']
    reject: ['Replica']
  - run: kubectl trickster explain http://shop.$CASE.test/page
    expect: ['TricksterCachePolicy e2e-.*/shop', '\d+ ready']
  - run: kubectl trickster cache --host shop.$CASE.test
    expect: ['In memory: 2 objects']
  - run: |
      while sleep 0.5; do request "http://any/page?cc=max-age=600" --host shop.$CASE.test --at every >/dev/null; done &
      lines=$(kubectl trickster tail --route $NAMESPACE/shop | head -n 8)
      kill $!
      echo "$lines"
      echo "replicas: $(echo "$lines" | grep -o 'replica=.*' | sort -u | wc -l)"
    expect: ['200 .* hit +GET shop\..*/page\?cc=… ', 'replicas: 2']
  - run: kubectl trickster purge -n $NAMESPACE --host shop.$CASE.test
    expect: ['1 cached response removed\s+trickster-gateway-\S+ 1 cached response removed']
  # From another pod's point of view, request data needs the token.
  - run: curl -s -o /dev/null -w '%{http_code}' "http://$(replicas | head -1):8484/trickster/tail"
    expect: ['401']
