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
  # The value that the writer of the status gives to a planned annotation stays. That of an editor does not.
  - run: |
      service=$(kubectl -n trickster-gateway get services -o name | grep gateway-address-two-)
      kubectl -n trickster-gateway annotate "$service" --field-manager cloud example.com/pool=theirs
      kubectl -n trickster-gateway patch "$service" --field-manager cloud --subresource status -p '{"status": {"conditions":
        [{"type": "Synced", "status": "True", "reason": "Synced", "message": "", "lastTransitionTime": "2026-01-01T00:00:00Z"}]}}'
      kubectl -n trickster-gateway annotate "$service" --field-manager headlamp example.com/tier=edited
      k patch gateway two --type merge -p '{"spec": {"infrastructure": {"annotations":
        {"example.com/pool": "planned", "example.com/tier": "gold"}}}}'
  - run: kubectl -n trickster-gateway get services -o yaml && k get events
    expect: ['example.com/pool: theirs', 'example.com/tier: gold', 'another controller has set']
    retry: true
  # A private Gateway is not served while another manager's annotation makes its load balancer public.
  - run: |
      kubectl -n trickster-gateway annotate service -l gateway.networking.k8s.io/gateway-name=one \
        --field-manager restore service.beta.kubernetes.io/aws-load-balancer-scheme=internet-facing
      k patch gateway one --type merge -p '{"spec": {"infrastructure": {"annotations":
        {"service.beta.kubernetes.io/aws-load-balancer-internal": "true"}}}}'
  - run: k get gateway one -o json
    expect: ['has no annotation service.beta.kubernetes.io/aws-load-balancer-scheme']
    retry: true
  - run: |
      kubectl -n trickster-gateway annotate service -l gateway.networking.k8s.io/gateway-name=one \
        service.beta.kubernetes.io/aws-load-balancer-scheme-
  - run: request "http://$(address one):8080/" --host x.test --status 200
    retry: true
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
