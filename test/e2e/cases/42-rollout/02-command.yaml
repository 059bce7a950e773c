# The cache of every replica follows a Deployment. The origin's responses name their pod, and so its ReplicaSet.
commands:
  - run: |
      k get replicaset -l app=origin -o jsonpath='{.items[0].metadata.name}' >${STATE}/e2e-first-version
      for target in 'page?cc=max-age=600' 'script?cc=max-age=600,immutable'; do
        request "http://any/$target" --host shop.$CASE.test --at every --status 200
        request "http://any/$target" --host shop.$CASE.test --at every --response-header 'x-trickster-result=status=hit'
      done
    retry: true
    timeout: 60
  # A pod that is replaced is no rollout.
  - run: |
      k delete pod -l app=origin
      k rollout status deployment/origin --timeout=60s
    timeout: 90
  - run: request "http://any/" --host shop.$CASE.test --at every --body "$(k get pod -l app=origin -o jsonpath='{.items[0].metadata.name}')"
    retry: true
    timeout: 60
  - run: request "http://any/page?cc=max-age=600" --host shop.$CASE.test --at every --response-header 'x-trickster-result=status=hit'
  - run: k get events --field-selector reason=CacheInvalidated
    reject: [stale]
  # A rollout replaces the page and keeps the script.
  - run: |
      k set env deployment/origin RELEASE=2
      k rollout status deployment/origin --timeout=60s
    timeout: 90
  - run: request "http://any/page?cc=max-age=600" --host shop.$CASE.test --at every --status 200 --body "pod...(?!$(cat ${STATE}/e2e-first-version))origin-"
    retry: true
    timeout: 60
  - run: request "http://any/script?cc=max-age=600,immutable" --host shop.$CASE.test --at every --body "$(cat ${STATE}/e2e-first-version)"
  - run: k get events --field-selector reason=CacheInvalidated,involvedObject.name=origin | grep "version $(cat ${STATE}/e2e-first-version) are stale"
    retry: true
    timeout: 60
  # So does a rollback.
  - run: k rollout undo deployment/origin
  - run: request "http://any/page?cc=max-age=600" --host shop.$CASE.test --at every --body "$(cat ${STATE}/e2e-first-version)"
    retry: true
    timeout: 90
