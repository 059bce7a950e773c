commands:
  - run: |
      k apply -f - <<END
      apiVersion: gateway.envoyproxy.io/v1alpha1
      kind: SecurityPolicy
      metadata: { name: login }
      spec:
        targetRefs: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, name: members }]
        jwt: { providers: [{ name: example }] }
      END
    retry: true
    timeout: 30
  # New CRDs are discovered once a minute.
  - run: k describe httproute members
    expect: ['Warning +PolicyNotApplied .*SecurityPolicy [a-z0-9-]*/login of gateway.envoyproxy.io']
    retry: true
    timeout: 90
  # The route fails closed on every replica until its owner accepts the difference.
  - run: request http://any/ --host members.$CASE.test --at every --status 500
    retry: true
    timeout: 90
  - run: k annotate httproute members trickstercache.org/ignore-policies=SecurityPolicy/login
  - run: request http://any/ --host members.$CASE.test --at every --status 200
    retry: true
    timeout: 30
