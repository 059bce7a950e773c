commands:
  - run: request "http://$(address)/" --host shop.$CASE.test --at every --status 200
    retry: true
    timeout: 15
  - run: |
      curl -si -H "Host: shop.$CASE.test" "http://$(address)/"
    expect: ['set-cookie: basket=']
  - run: load "http://$(address)/" --host shop.$CASE.test --rate 200
    background: load
  - run: sleep 2
  - run: gateway-crds current
  - run: k get httproute shop -o jsonpath='{.spec.rules[0].retry.attempts}' | grep -x 1
    retry: true
    timeout: 15
  # A later release may add a listener field with a default. The API server fills it in; no author has set it.
  - run: >-
      kubectl patch crd gateways.gateway.networking.k8s.io --type=json -p '[{"op": "add",
      "path": "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/listeners/items/properties/audience",
      "value": {"type": "string", "default": "Everybody"}}]'
  - run: k get gateway edge -o jsonpath='{.spec.listeners[0].audience}' | grep -x Everybody
    retry: true
    timeout: 15
  # The status shows that the controller has read the Gateway with the default.
  - run: >-
      k patch gateway edge --type=merge -p '{"spec": {"infrastructure": {"labels": {"upgraded": "true"}}}}'
  - run: k wait gateway edge --for=condition=Programmed --timeout=20s
  - run: sleep 2
  - run: stop load
  # The same field with a value that an author chose may restrict access, so the listener is no longer served.
  - run: >-
      k patch gateway edge --type=json -p '[{"op": "add", "path": "/spec/listeners/0/audience", "value": "Staff"}]'
  - run: k get gateway edge -o jsonpath='{.status.listeners[0].conditions[?(@.type=="Accepted")].message}'
    expect: ['audience is not supported']
    retry: true
    timeout: 15
  - run: |
      ! request "http://any/" --host shop.$CASE.test --at leader --status 200
  - run: k delete gateway edge && gateway-crds current
