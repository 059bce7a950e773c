# Both rollbacks as the manual describes them. The earlier release is given CRDs that would prune the policy.
commands:
  - run: request http://any/ --host staff.$CASE.test --at every --status 403
    retry: true
    timeout: 60
  - run: |
      copy-previous-release "$STATE/earlier"
      sed -i 's/ipACL/formerACL/g' "$STATE"/earlier/{crds,config/chart/crds}/trickstertrafficpolicies.*
  - { run: 'load "http://$(address)/" --host staff.$CASE.test --rate 20 --expect 403', background: denied }
  - run: |
      new-folder
      EARLIER=$STATE/earlier
      eval "$(printed docs/guides/upgrade.md 'Roll back')"
  - run: |
      for version in helm3 helm4; do
        helm=$("$REPOSITORY/hack/install-tool.sh" $version)
        $helm install edge "$STATE/earlier/config/chart" --skip-crds --values "$REPOSITORY/test/e2e/cases/50-helm/values.yaml"
        $helm upgrade edge "$REPOSITORY/config/chart" --reset-then-reuse-values
        $helm rollback edge
        $helm uninstall edge --wait
      done
    timeout: 180
  - run: rolled-out
    timeout: 220
  - run: stop denied
  - run: kubectl -n trickster-gateway get pods -o jsonpath='{.items[*].spec.containers[*].image}'
    expect: [previous]
  - run: k get ttpol staff -o jsonpath='{.spec.ipACL.allow[0]}' | grep -x 192.0.2.0/24
