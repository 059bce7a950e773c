commands:
  - run: request "http://$(address)/" --host before.$CASE.test --at every --status 200
    retry: true
    timeout: 15
  - run: address >${STATE}/e2e-address
  - run: load "http://$(cat ${STATE}/e2e-address)/" --host shop.$CASE.test --rate 100
    background: load
  - run: sleep 2
  - run: fault apiserver-stop
  - run: sleep 60
    timeout: 70
  # Nobody was restarted or taken out meanwhile: traffic does not depend on the API server.
  - run: request "http://$(cat ${STATE}/e2e-address)/" --host before.$CASE.test --status 200
  # It comes back, but for the product only after objects have changed.
  - run: fault cut
  - run: fault apiserver-start
    timeout: 300
  - run: k patch httproute changing --type merge -p '{"spec":{"hostnames":["after.'$CASE'.test"]}}'
    retry: true
  - run: fault clear
  # As soon as it answers anybody, however long the pauses between attempts have become.
  - run: request "http://$(address)/" --host after.$CASE.test --at every --status 200
    retry: true
    timeout: 10
  - run: request "http://$(address)/" --host before.$CASE.test --status 404
  - run: stop load
  - run: |
      kubectl -n trickster-gateway get pods -o jsonpath='{.items[*].status.containerStatuses[*].restartCount}'
    reject: ['[1-9]']
