commands:
  - run: '[ "$(address one)" != "$(address two)" ]'
  # One replica after the other learns of it.
  - run: request "http://$(address one):8080/" --host x.test --status 200
    retry: true
    timeout: 30
  # The port that clients know, not that of the pod.
  - run: |
      curl -si -H 'Host: x.test' "http://$(address two):8080/"
    expect: ['302', 'location: http://x\.test:8080/two']
    retry: true
    timeout: 30
  - run: kubectl -n trickster-gateway get services -o yaml
    expect: ['example.com/scheme: internal']
  # A Service goes with its Gateway, and only that one.
  - run: k delete gateway one
  - run: kubectl -n trickster-gateway get services -o name
    reject: ['gateway-address-one-']
    expect: ['gateway-address-two-']
    retry: true
    timeout: 30
  - run: k delete gateway two && kubectl delete gatewayclass own-address
  - run: kubectl -n trickster-gateway get services -o name
    reject: ['gateway-address-']
    retry: true
    timeout: 30
