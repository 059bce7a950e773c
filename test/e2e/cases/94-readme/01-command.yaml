# Installs the gateway anew, by the commands of the manual, in a cluster that has no load balancers, like kind.
commands:
  - run: kubectl delete -k "$REPOSITORY/config/default" && kubectl delete namespace shop --ignore-not-found
    timeout: 120
  - run: kubectl apply -f "$REPOSITORY/test/e2e/cases/94-readme/no-load-balancers.yaml"
  - run: k create service loadbalancer probe --tcp 80 --dry-run=server -o yaml
    expect: [loadBalancerClass]
    retry: true
  # The test cluster already has the image and the Gateway API.
  - run: |
      cd "$REPOSITORY"
      trap 'kill $(jobs -p)' EXIT
      eval "$(printed README.md 'Install in a cluster' | grep -v -e '^make image$' -e '^kind load ' -e '/experimental-install.yaml$')"
    expect: ['HTTP/1.1 200 OK', 'status=kmiss']
    timeout: 180
  - run: kubectl -n shop get gateway shop -o jsonpath='{.status.conditions[?(@.type=="Programmed")].reason}'
    expect: [AddressNotAssigned]
  - run: kubectl label namespace shop pod-security.kubernetes.io/enforce=restricted --warnings-as-errors
  # The fix that `status` suggests.
  - run: kubectl trickster status -n shop
    expect: [NodePort]
  - run: |
      eval "$(printed docs/getting-started/install.md 'Without a load balancer')"
      kubectl -n shop wait --for=condition=Programmed gateway/shop
  # A reader of the sample's page starts with an empty cache, and without that fix.
  - run: |
      kubectl delete -k "$REPOSITORY/config/samples" --wait=false
      kubectl -n trickster-gateway delete service/trickster-gateway deployment/trickster-gateway --cascade=foreground
      kubectl apply -k "$REPOSITORY/config/default"
      rolled-out
      kubectl wait namespace/shop --for=delete --timeout=60s
    timeout: 180
  - run: |
      cd "$REPOSITORY"
      trap 'kill $(jobs -p)' EXIT
      eval "$(printed docs/getting-started/sample-application.md 'In a cluster')"
      until curl -sf -o /dev/null -H 'Host: shop.example.com' "http://$GATEWAY/"; do sleep 0.5; done
      eval "$(printed docs/getting-started/sample-application.md Verify console | sed -n 's/^\$ //p')"
    expect: ['status=kmiss[^$]*status=hit']
    timeout: 120
  # The next case needs an address.
  - run: |
      kubectl delete -f "$REPOSITORY/test/e2e/cases/94-readme/no-load-balancers.yaml"
      kubectl delete -k "$REPOSITORY/config/samples" --wait=false
  - run: |
      kubectl -n trickster-gateway delete service trickster-gateway
      kubectl apply -k "$REPOSITORY/config/default"
      kubectl -n trickster-gateway wait service/trickster-gateway --for=jsonpath='{.status.loadBalancer.ingress}' --timeout=5s
    retry: true
