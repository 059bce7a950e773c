# A ConfigMap that is edited in place is taken up by the pods that run; what waits for a restart is named.
commands:
  - run: request http://any/ --host shop.$CASE.test --at every --status 200
    retry: true
    timeout: 30
  - run: |
      cd "$STATE"
      kubectl -n trickster-gateway get pods -o name >e2e-pods
      name=$(kubectl -n trickster-gateway get deployment trickster-gateway \
        -o jsonpath='{.spec.template.spec.volumes[?(@.name=="config")].configMap.name}')
      kubectl -n trickster-gateway get configmap "$name" -o yaml | grep -v resourceVersion >e2e-config.yaml
      sed 's/^    mgmt:$/    listeners: { default: { max_request_body_size_bytes: 5 } }\n    engine: { workers: 7 }\n&/' e2e-config.yaml |
        kubectl replace -f -
  - run: |
      for replica in $(replicas); do
        curl -s -o /dev/null -w '%{http_code}\n' -H "Host: shop.$CASE.test" -d 0123456789 "http://$replica/" | grep -x 413
        curl -s "http://$replica:8481/metrics" | grep -x 'trickster_config_restart_required{key="engine.workers"} 1'
      done
    retry: true
    timeout: 120
  - run: |
      kubectl replace -f ${STATE}/e2e-config.yaml
      kubectl -n trickster-gateway get pods -o name | diff ${STATE}/e2e-pods -
  - run: |
      for replica in $(replicas); do
        curl -s -o /dev/null -w '%{http_code}\n' -H "Host: shop.$CASE.test" -d 0123456789 "http://$replica/" | grep -x 200
      done
    retry: true
    timeout: 120
