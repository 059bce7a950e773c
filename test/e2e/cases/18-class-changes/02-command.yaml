# A Gateway that goes to another controller's class is served no more, and nobody of ours writes to it again.
commands:
  - run: address >${STATE}/e2e-address
    retry: true
    timeout: 15
  - run: request "http://$(cat ${STATE}/e2e-address)/" --host shop.$CASE.test --status 200
    retry: true
    timeout: 15
  - run: k patch gateway edge --type merge -p '{"spec":{"gatewayClassName":"'$CASE'-other"}}'
  # 404 where another Gateway has the port, else nobody listens there.
  - run: if request "http://$(cat ${STATE}/e2e-address)/" --host shop.$CASE.test --status 200; then exit 1; fi
    retry: true
    timeout: 10
  - run: |
      sleep 2
      before=$(k get gateway edge -o jsonpath='{.metadata.resourceVersion}')
      sleep 10
      [ "$before" = "$(k get gateway edge -o jsonpath='{.metadata.resourceVersion}')" ]
  # The route has no parent of ours any more.
  - run: k get httproute shop -o jsonpath='{.status.parents[*].controllerName}'
    reject: [trickstercache]
    retry: true
    timeout: 10
  - run: k patch gateway edge --type merge -p '{"spec":{"gatewayClassName":"trickster"}}'
  - run: request "http://$(cat ${STATE}/e2e-address)/" --host shop.$CASE.test --status 200
    retry: true
    timeout: 15
  - run: kubectl delete gatewayclass $CASE-other --wait=false
