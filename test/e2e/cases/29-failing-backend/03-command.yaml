# A pod that is ready and answers 500 gets no requests at any replica, and gets them again when it is well.
commands:
  - run: |
      k scale deployment/origin --replicas=3
      k rollout status deployment/origin --timeout=60s
      k get pod -l app=origin -o jsonpath='{.items[0].metadata.name} {.items[0].status.podIP}' >${STATE}/e2e-failing-pod
  - run: |
      read -r pod ip <${STATE}/e2e-failing-pod || true
      request "http://$ip:8080/?always=500" --status 500
  - run: |
      read -r pod ip <${STATE}/e2e-failing-pod || true
      for turn in 1 2 3 4 5 6; do
        answer=$(request "http://any/" --host shop.$CASE.test --at every --status 200)
        case $answer in *"$pod"*) exit 1 ;; esac
      done
    retry: true
    timeout: 60
  - run: |
      read -r pod ip <${STATE}/e2e-failing-pod || true
      request "http://$ip:8080/?always=200" --status 200
  - run: |
      read -r pod ip <${STATE}/e2e-failing-pod || true
      request "http://any/" --host shop.$CASE.test --at every --status 200 | grep "$pod"
    retry: true
    timeout: 60
  # When no pod is well, all of them are asked, and the Service says so.
  - run: |
      for ip in $(k get pod -l app=origin -o jsonpath='{.items[*].status.podIP}'); do
        request "http://$ip:8080/?always=503" --status 503
      done
  - run: k get events --field-selector reason=EndpointsFailing,involvedObject.name=origin -o name | grep .
    retry: true
    timeout: 60
  - run: request "http://any/" --host shop.$CASE.test --at every --status 503
  - run: k get events --field-selector reason=EndpointsFailing,involvedObject.kind=HTTPRoute,involvedObject.name=shop -o name | grep .
    retry: true
    timeout: 60
