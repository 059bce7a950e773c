# Sourced by the steps. The name of a case is its tool, and `folder` or `chart`.
. "../${CASE%-*}.sh"
. ../../procedures/walks.sh
export GIT_AUTHOR_NAME=test GIT_AUTHOR_EMAIL=test@example.com GIT_COMMITTER_NAME=test GIT_COMMITTER_EMAIL=test@example.com

# start NAME COMMAND…: runs a program until this shell ends.
start() { setpriv --pdeathsig KILL "${@:2}" >"$STATE/logs/$1.log" 2>&1 & }

serve() {
  export TMPDIR=$STATE/tmp
  mkdir "$TMPDIR"
  start git-server git-server 8090
  start_controllers
  wait -n
}

# await COMMAND…: like `eventually`, but prints only results that differ from the previous one.
await() {
  local result previous=
  until result=$("$@" 2>&1); do
    [ "$result" = "$previous" ] || echo "$result"
    previous=$result
    sleep 2
  done
}

with_local_server() { sed 's|https://git.example.com/team|http://127.0.0.1:8090|'; }
gateway_objects() { "${CASE##*-}_objects" | with_local_server; }
head_of() { git -C ~/"$1" rev-parse HEAD; }

# commit REPOSITORY MESSAGE
commit() {
  git -C ~/"$1" add --all
  git -C ~/"$1" commit --quiet --message "$2"
  refresh
}

# synced NAME REPOSITORY
synced() { await is_current "$1" "$(head_of "$2")"; }

release() {
  commit my-gateway "$1"
  synced trickster-gateway my-gateway
}

has_two_pods() { [ "$(kubectl -n trickster-gateway get pods -l $PODS -o name | wc -l)" = 2 ]; }

# expect_only KIND IMAGE: there is one workload, the earlier pods have ended, and the policy still holds.
expect_only() {
  kubectl -n trickster-gateway get deployments,statefulsets -o jsonpath='{.items[*].kind} {..image}{"\n"}' | matches "^$1 (\S+/)?$2:\S+$"
  wait_for_rollout
  await has_two_pods
  request http://any/ --host staff.example.com --at every --status 403
}

expect_ports() { service-ports trickster-gateway trickster-gateway http=80/TCP https=443/TCP "$@"; }

install_previous_release() {
  if [[ $CASE = *-folder ]]; then new-folder; else printed docs/getting-started/install.md 'Install with Helm' yaml | add-lines; fi
  rm -rf ~/my-gateway/base
  copy-previous-release "$STATE/earlier"
  (cd "$STATE/earlier" && eval "$(printed docs/guides/gitops.md 'Argo CD and Flux')")
  git init --quiet --initial-branch main ~/my-gateway
  commit my-gateway install
  gateway_objects | kubectl apply -f -
  synced trickster-gateway my-gateway
  k apply -f test/e2e/gitops/office.yaml
  create_site
  expect_only Deployment trickster-gateway-previous
}

upgrade() {
  git -C ~/my-gateway tag before-upgrade
  eval "$(printed docs/guides/upgrade.md 'Check the cluster')"
  eval "$(printed docs/guides/gitops.md Upgrade)"
  release upgrade
  expect_only Deployment trickster-gateway
}

# A client-side patch would replace 443/TCP with this port. Flux fails on a variable that it does not know.
change_settings() {
  git -C ~/my-gateway tag plain
  if uses_helm; then
    printf '# ~/my-gateway/values.yaml\nhttp3: true\n' | add-lines
  else
    printed docs/guides/http3.md 'Expose the UDP port' yaml | add-lines
    printf '# ~/my-gateway/kustomization.yaml\ncomponents: [base/config/components/grafana-dashboards]\n' | add-lines
    printf '# configuration file\nkubernetes: { defaults: { http3: true } }\n' | add-lines
  fi
  if [ "$CASE" = flux-folder ]; then
    kubectl -n flux-system patch kustomization trickster-gateway --type merge -p '{"spec":{"postBuild":{"substitute":{"cluster":"test"}}}}'
  fi
  release http3
  expect_ports http3=443/UDP
  expect_only Deployment trickster-gateway
}

add_disk_cache() {
  printed docs/guides/persistent-cache.md 'Mount a volume' yaml | add-lines
  if uses_helm; then
    printed docs/guides/persistent-cache.md 'Mount a volume' yaml 3 | add-lines
  else
    printed docs/guides/persistent-cache.md 'Mount a volume' yaml 2 | add-lines
  fi
  switch_workload deployment statefulset
  expect_only StatefulSet trickster-gateway
  # A difference that applying cannot remove shows at the next comparison.
  git -C ~/my-gateway commit --quiet --allow-empty --message unchanged
  refresh
  synced trickster-gateway my-gateway
}

undo_changes() {
  git -C ~/my-gateway restore --source plain .
  switch_workload statefulset deployment
  expect_only Deployment trickster-gateway
  expect_ports
  # The claims stay. No controller of the test cluster releases them, which would keep their namespace from being deleted.
  kubectl -n trickster-gateway patch pvc disk-cache-trickster-gateway-{0,1} -p '{"metadata":{"finalizers":null}}'
}

definitions() { kubectl get -k config/crd -o jsonpath='{range .items[*]}{.metadata.uid} {.metadata.generation}{"\n"}{end}'; }

roll_back() {
  local before COMMIT=before-upgrade
  before=$(definitions)
  eval "$(printed docs/guides/gitops.md 'Roll back')"
  release rollback
  expect_only Deployment trickster-gateway-previous
  [ "$(definitions)" = "$before" ]
}

# The pods still respond while they drain, and must refuse until they end: with 404 if their class is deleted first.
remove_gateway() {
  local before pods pod
  before=$(definitions)
  pods=$(replicas)
  gateway_objects | kubectl delete --wait=false -f -
  while [ -n "$(kubectl -n trickster-gateway get pods -l $PODS -o name)" ]; do
    for pod in $pods; do curl -s -m 2 -o /dev/null -w '%{http_code}\n' -H 'Host: staff.example.com' "http://$pod/" || true; done
  done | sort -u | tee "$STATE/statuses"
  grep -x 403 "$STATE/statuses"
  [ -z "$(grep -vxE '000|403|404' "$STATE/statuses")" ]
  gateway_objects | kubectl wait --for delete --timeout 2m -f -
  uses_helm || kubectl wait --for delete --timeout 2m namespace/trickster-gateway
  [ "$(definitions)" = "$before" ]
}

install_again() {
  eval "$(printed docs/guides/gitops.md Upgrade)"
  commit my-gateway 'current release'
  gateway_objects | kubectl apply -f -
  synced trickster-gateway my-gateway
  expect_only Deployment trickster-gateway
}

shop_responds() { request http://any/ --host shop.example.com --at every --status "$1"; }

# A team's repository has the sample application, a route that requires its policy, and a purge.
deliver_routes() {
  k delete -f test/e2e/procedures/site.yaml
  git init --quiet --initial-branch main ~/shop
  awk -v RS='---\n' '!/\nkind: HTTPRoute/ { print "---\n" $0 }' config/samples/cached-route.yaml >~/shop/sample.yaml
  printed docs/concepts/policies.md 'Require a policy' yaml >~/shop/route.yaml
  printed docs/guides/gitops.md Purges yaml >~/shop/purge.yaml
  echo 'resources: [sample.yaml, route.yaml, purge.yaml]' >~/shop/kustomization.yaml
  commit shop routes
  route_objects | sed 's/my-gateway/shop/; s/name: trickster-gateway/name: shop/' | with_local_server | kubectl apply -f -
  synced shop shop
  await shop_responds 403
  kubectl -n shop wait --for condition=Complete cachepurge/release-42
  expect_no_repeated_purge
}

# A policy that misses its route closes it, and the tool reports that.
break_policy() {
  sed -i 's/kind: HTTPRoute, name: shop/kind: HTTPRoute, name: shpo/' ~/shop/route.yaml
  commit shop typo
  await is_unhealthy shop "$(head_of shop)"
  await shop_responds 500
  git -C ~/shop reset --quiet --hard HEAD~
}

# check_pull_request SED_SCRIPT PATTERN: edits the route and its policy on a branch, and runs the guide's check.
check_pull_request() {
  local output status=0
  rm -rf ~/branch
  git clone --quiet ~/shop ~/branch
  sed -i "$1" ~/branch/route.yaml
  output=$(cd ~/branch && TMPDIR=$STATE bash -c "$(printed docs/guides/gitops.md 'Check pull requests')" 2>&1) || status=$?
  echo "exit $status: ${output//$'\n'/ }" | matches "$2"
}

check_pull_requests() {
  check_pull_request 's|0/24|0/25|' '^exit 0: .*1 change'
  check_pull_request 's/ipACL/ipAcl/' '^exit 1: .*not a known field'
  check_pull_request 's|192.0.2.0/24|192.0.0.0/8|' '^exit 1: .*UNPROTECTED'
  check_pull_request 's/name: shop, port/name: shpo, port/' '^exit 1: .*UNREACHABLE'
  check_pull_request 's/^  name: shop$/  name: web/; s/HTTPRoute, name: shop/HTTPRoute, name: web/' '^exit 1: .*only a running gateway'
}

has_crashed_pod() { kubectl -n trickster-gateway get pods -l $PODS -o jsonpath='{..restartCount}' | matches '[1-9]'; }
has_two_ready_pods() { [ "$(replicas | wc -l)" = 2 ]; }

# The new pod rejects its configuration file. The serving pods can still be replaced, and a revert ends the rollout.
stall_rollout() {
  echo 'shutdwon_delay: 1s' >>~/my-gateway/trickster-gateway.yaml
  commit my-gateway typo
  await has_crashed_pod
  await is_applied trickster-gateway "$(head_of my-gateway)"
  replace_pods_and_revert
}

is_unrendered() { report trickster-gateway | matches 'ComparisonError.*shutdown_drain_timeout|shutdown_drain_timeout.*ComparisonError'; }

# The chart's schema keeps a typo out of its ConfigMap, and a rollout that stalls for another reason does not remove that.
stall_chart_rollout() {
  printf '# ~/my-gateway/values.yaml\nconfig: { mgmt: { shutdown_drain_timeout: 30sec } }\n' | add-lines
  commit my-gateway typo
  await is_unrendered
  replace_pods_and_revert
  printf '# ~/my-gateway/values.yaml\nextraEnv: [{ name: TRICKSTER_WARM_UP, value: never }]\n' | add-lines
  commit my-gateway stall
  await has_crashed_pod
  replace_pods_and_revert
}

replace_pods_and_revert() {
  kubectl -n trickster-gateway delete pods -l $PODS --grace-period 1
  await has_two_ready_pods
  git -C ~/my-gateway restore --source HEAD~ .
  release revert
  await has_two_pods
}

# A ListenerSet without its certificate degrades its Application.
lack_certificate() {
  git init --quiet --initial-branch main ~/team
  cat >~/team/listeners.yaml <<YAML
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: shared, namespace: shop }
spec:
  gatewayClassName: trickster
  listeners: [{ name: http, port: 80, protocol: HTTP, hostname: shared.example.net }]
  allowedListeners: { namespaces: { from: Same } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: { name: team, namespace: shop }
spec:
  parentRef: { name: shared }
  listeners:
    - { name: https, port: 443, protocol: HTTPS, hostname: team.example.net, tls: { certificateRefs: [{ name: team }] } }
YAML
  commit team listeners
  route_objects | sed 's/my-gateway/team/; s/name: trickster-gateway/name: team/' | with_local_server | kubectl apply -f -
  await is_unhealthy team "$(head_of team)"
  report team | matches '^ListenerSet/team \w+ Degraded'
}
