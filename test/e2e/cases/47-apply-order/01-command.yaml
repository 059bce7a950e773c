# kubectl creates all routes before their policies. A stranger polls the first and the last route meanwhile.
commands:
  - run: |
      mkdir "$STATE/site" && cd "$STATE/site"
      echo 'resources: [routes.yaml, policies.yaml]' >kustomization.yaml
      for name in r{10..49}; do
        echo "---
      apiVersion: gateway.networking.k8s.io/v1
      kind: HTTPRoute
      metadata: { name: $name }
      spec:
        parentRefs: [{ name: edge }]
        hostnames: [$name.$CASE.test]
        rules: [{ backendRefs: [{ name: origin, port: 80 }] }]" >>routes.yaml
        echo "---
      apiVersion: trickstercache.org/v1alpha1
      kind: TricksterTrafficPolicy
      metadata: { name: $name }
      spec: { targetRefs: [{ kind: HTTPRoute, name: $name }], ipACL: { allow: [192.0.2.0/24] } }" >>policies.yaml
      done
  - run: bash stranger.sh "$(address)"
    background: stranger
  - run: grep -qx 404 "$STATE/site/statuses"
    retry: true
  - run: k apply -k "$STATE/site"
    timeout: 120
  - run: for name in r10 r49; do request http://any/ --host $name.$CASE.test --at every --status 403; done
    retry: true
    timeout: 60
  - run: grep -qx 403 "$STATE/site/statuses"
    retry: true
  - run: k delete -f "$STATE/site/policies.yaml" -f "$STATE/site/routes.yaml" --wait=false
    timeout: 120
  - run: request http://any/ --host r49.$CASE.test --at every --status 404
    retry: true
  - run: stop stranger
  - run: sort -u "$STATE/site/statuses" | xargs
    expect: ['^403 404\s*$']
