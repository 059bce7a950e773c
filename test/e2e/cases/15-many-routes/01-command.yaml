# 200 routes at once: status is written in bounds, counts are right, and all of them are taken back.
commands:
  - run: date +%s >${STATE}/e2e-since
  - run: |
      for i in $(seq 200); do
        echo "
      apiVersion: gateway.networking.k8s.io/v1
      kind: HTTPRoute
      metadata: { name: r$i, labels: { many: '' } }
      spec:
        parentRefs: [{ name: edge }]
        hostnames: ['r$i.$CASE.test']
        rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
      ---"
      done | k create -f - >/dev/null
    timeout: 120
  - run: k get gateway edge -o jsonpath='{.status.listeners[0].attachedRoutes}' | grep -x 200
    retry: true
    timeout: 15
  - run: |
      [ "$(k get httproutes -o json | grep -c '"reason": "Accepted"')" = 200 ]
    retry: true
    timeout: 30
  - run: for i in 1 100 200; do request "http://$(address)/" --host r$i.$CASE.test --at leader --status 200; done
  # Each route is written as pending and as accepted, and the Gateway a few times.
  - run: sleep 3 && [ "$(status-writes "$(cat ${STATE}/e2e-since)")" -le 420 ]
  - run: k delete httproutes -l many --wait=false >/dev/null
    timeout: 120
  - run: k get gateway edge -o jsonpath='{.status.listeners[0].attachedRoutes}' | grep -x 0
    retry: true
    timeout: 30
  - run: request "http://$(address)/" --host r100.$CASE.test --at leader --status 404
