commands:
  # The route `admin` was created first, so a replica that serves `shop` has read it.
  - run: request "http://any/" --host shop.example.test --at every --status 200
    retry: true
  - run: request "http://any/" --host admin.example.test --at every --status 404
  - run: kubectl trickster status -n $NAMESPACE
    expect: ['BAD Gateway \S+/internal\n', 'WARN Gateway \S+/external\n +SharedAddress=True']
    retry: true
  # The fix of the condition and of the migration guide.
  - run: |
      k patch gateway external internal --type merge -p '{"spec": {"gatewayClassName": "trickster-dedicated"}}'
  - run: |
      request "http://any:$(pod-port external)/" --host shop.example.test --at every --status 200
      request "http://any:$(pod-port internal)/" --host admin.example.test --at every --status 200
      [ "$(address external)" != "$(address edge)" ]
      request "http://$(address external)/" --host shop.example.test --status 200
      request "http://$(address internal)/" --host admin.example.test --status 200
    retry: true
    timeout: 90
  - run: |
      [ "$(address internal)" != "$(address external)" ]
      request "http://$(address external)/" --host admin.example.test --status 404
      request "http://$(address edge)/" --host admin.example.test --status 404
      request "http://$(address internal)/" --host shop.example.test --status 404
      request "http://any:$(pod-port external)/" --host admin.example.test --at every --status 404
      request "http://any/" --host admin.example.test --at every --status 404
  # Only the internal Gateway's load balancer is internal.
  - run: >-
      kubectl -n trickster-gateway get services
      -o 'custom-columns=:metadata.name,:metadata.annotations.service\.beta\.kubernetes\.io/aws-load-balancer-scheme'
    expect: ['gateway-address-internal-\S+ +internal\n', 'gateway-address-external-\S+ +<none>']
  - run: k get gateway external internal -o jsonpath='{.items[*].status.conditions[*].type}'
    reject: [SharedAddress]
    retry: true
  - run: kubectl trickster explain http://admin.example.test/
    expect: ['matches rule 0 of HTTPRoute \S+/admin']
  - run: k delete gateway external internal
  - run: kubectl -n trickster-gateway get services -o name
    reject: ['gateway-address-']
    retry: true
