commands:
  - run: request http://any/ --host shop.$CASE.test --at every --status 200
    retry: true
    timeout: 30
  - run: request http://any/staff --host shop.$CASE.test --at leader --status 403 --body '^Staff only$'
  - run: request http://any/broken --host shop.$CASE.test --at leader --status 500
  - run: |
      one=$(replicas | head -n 1)
      for i in 1 2 3 4; do curl -s -o /dev/null -w '%{http_code} ' -H "Host: shop.$CASE.test" "http://${one%% *}/limited"; done
    expect: ['200 200 200 503']
  - run: |
      one=$(replicas | head -n 1)
      head -c 2000 /dev/zero |
        curl -s -o /dev/null -w '%{http_code}' -H "Host: shop.$CASE.test" -H 'Transfer-Encoding: chunked' --data-binary @- "http://${one%% *}/"
    expect: ['413']
  # The networks come later, and the route opens for those who are in none of them.
  - run: |
      k create configmap missing --from-literal=networks=192.0.2.0/24 --dry-run=client -o yaml | k apply -f -
      request http://any/broken --host shop.$CASE.test --at leader --status 200
    retry: true
    timeout: 30
  - run: k get ttpol broken
    expect: ['HTTPRoute +shop +True']
    retry: true
  - run: kubectl delete gatewayclass "e2e-$CASE"
