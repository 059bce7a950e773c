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
  # One pod port for both, as earlier releases could assign it, and edits of fields that the gateway owns.
  - run: |
      service=$(kubectl -n trickster-gateway get services -o name | grep gateway-address-two-)
      kubectl -n trickster-gateway annotate "$service" team=network "before=$(address two)"
      kubectl -n trickster-gateway patch "$service" --type json -p '[
        {"op": "replace", "path": "/spec/ports/0/targetPort", "value": '"$(pod-port one)"'},
        {"op": "replace", "path": "/spec/selector", "value": {"app": "other"}}]'
  - run: |
      [ "$(pod-port one)" != "$(pod-port two)" ]
      request "http://$(address one):8080/" --host x.test --status 200
      request "http://$(address two):8080/" --host x.test --status 302
      kubectl -n trickster-gateway get services -o yaml | grep "before: $(address two)$"
    retry: true
    timeout: 30
  # A listener on the shared address does not get a pod port of another Gateway.
  - run: |
      k patch gateway edge --type json -p '[{"op": "add", "path": "/spec/listeners/-",
        "value": {"name": "intruder", "protocol": "TCP", "port": '"$(pod-port two)"'}}]'
  - run: k get gateway edge -o yaml
    expect: ['reason: PortUnavailable']
    retry: true
  # An operator's copy is not the gateway's to delete.
  - run: |
      kubectl -n trickster-gateway create service clusterip copy-of-one --tcp 80
      kubectl -n trickster-gateway annotate service copy-of-one trickstercache.org/address-of=${NAMESPACE}/one
  # A Service goes with its Gateway, and only that one.
  - run: k delete gateway one
  - run: kubectl -n trickster-gateway get services -o name
    reject: ['gateway-address-one-']
    expect: ['gateway-address-two-', 'copy-of-one']
    retry: true
    timeout: 30
  - run: kubectl -n trickster-gateway delete service copy-of-one
  - run: k delete gateway two && kubectl delete gatewayclass own-address
  - run: kubectl -n trickster-gateway get services -o name
    reject: ['gateway-address-']
    retry: true
    timeout: 30
