commands:
  # The default class does not allow filters, so the route fails closed.
  - run: request "http://any/" --host shop.$CASE.test --at every --status 500
    retry: true
  - run: k patch gateway edge --type merge -p '{"spec":{"gatewayClassName":"'$CASE'"}}'
  - run: request "http://any/" --host shop.$CASE.test --at every --status 200 --body first
    retry: true
  - run: k patch secret greeting -p '{"stringData":{"text":"second"}}'
  - run: request "http://any/" --host shop.$CASE.test --at every --status 200 --body second
    retry: true
  - run: request "http://any/fail" --host shop.$CASE.test --at every --status 500
  - run: k get tricksterfilters
    expect: ['broken +False', 'greet +True +False']
    retry: true
  - run: k describe tricksterfilters
    expect:
      - 'spec.source: line 2, column 23: Expression expected'
      - 'line 2, column \d+: Error: no greeting'
  # The API server requires exactly one source.
  - run: |
      ! k patch tricksterfilter greet --type merge -p '{"spec":{"sourceFrom":{"name":"class"}}}' 2>&1
    expect: ['sourceFrom']
  - run: k delete gateway edge && kubectl delete gatewayclass $CASE --wait=false
