# Sourced by the steps: the procedures that are alike with kustomize and Helm, and what must hold after each.
cd "$REPOSITORY"
PODS=app.kubernetes.io/name=trickster-gateway

uses_helm() { [ ! -f ~/my-gateway/kustomization.yaml ]; }

# eventually COMMAND…: for a result that no command of the manual waits for. The step's timeout ends it.
eventually() { until "$@"; do sleep 1; done; }

# matches PATTERN: prints its input, and fails unless a line matches.
matches() {
  local text
  text=$(cat)
  echo "$text"
  grep -Eq "$1" <<<"$text"
}

# add_section PAGE HEADING: adds every YAML block under the heading, except the chart's values to a kustomize folder.
add_section() {
  local block position=1
  while block=$(printed "$1" "$2" yaml $position 2>/dev/null); do
    if uses_helm || [[ $block != '# ~/my-gateway/values.yaml'* ]]; then add-lines <<<"$block"; fi
    ((++position))
  done
}

wait_for_rollout() { kubectl -n trickster-gateway rollout status deployment,statefulset -l $PODS; }

restart_pods() {
  eval "$(printed docs/getting-started/install.md 'Apply a change' sh 3)"
  wait_for_rollout
}

apply_change() {
  if uses_helm; then
    eval "$(printed docs/getting-started/install.md 'Apply a change' sh 2)"
  else
    eval "$(printed docs/getting-started/install.md 'Apply a change')"
  fi
}

# create_site [INGRESS_CLASS]
create_site() {
  sed "s/ingressClassName: trickster/ingressClassName: ${1:-trickster}/" test/e2e/procedures/site.yaml |
    k apply -f test/e2e/fixtures/origin.yaml -f -
  eventually request 'http://any/?cc=no-store' --host shop.example.com --at every --status 200
  eventually request http://any/ --host staff.example.com --at every --status 403
  eventually address
}

# expect_customized IMAGE: the pods run that image, and the installation has kept its settings.
expect_customized() {
  wait_for_rollout
  kubectl -n trickster-gateway get deployments,statefulsets -o jsonpath='{.items[*].spec.replicas} {..image}{"\n"}' |
    matches "^3 (\S+/)?$1:\S+$"
  [ "$(eval "$(printed docs/guides/narrow-role.md 'Read Secrets only in some namespaces' sh 2)")" = no ]
  request http://any/ --host staff.example.com --at every --status 403
}

expect_hit() {
  GATEWAY=$1
  eval "$(printed docs/guides/persistent-cache.md Verify)" | matches "hit.*detail=$2"
}

add_redis() {
  kubectl apply -f test/e2e/procedures/redis.yaml
  kubectl -n cache rollout status deployment/redis
  kubectl -n trickster-gateway create secret generic trickster-gateway-token --from-literal=token="$(openssl rand -hex 32)"
  PASSWORD=wonderland
  eval "$(printed docs/guides/persistent-cache.md Redis)"
  kubectl -n trickster-gateway get secret trickster-gateway-token -o jsonpath='{.data.token}' | grep -q .
  printed docs/guides/persistent-cache.md Redis yaml | add-lines
  apply_change
  if uses_helm; then restart_pods; fi
  expect_customized trickster-gateway
  # One replica gets from Redis what another has fetched.
  mapfile -t pods < <(replicas)
  request "http://${pods[0]}/cached/hello" --host shop.example.com --status 200
  expect_hit "${pods[1]}" redis
}

add_disk() {
  mkdir "$STATE/without-disk"
  cp ~/my-gateway/*.yaml "$STATE/without-disk"
  installed-objects >"$STATE/without-disk.yaml"
  printed docs/guides/persistent-cache.md 'Mount a volume' yaml | add-lines
  if uses_helm; then
    printed docs/guides/persistent-cache.md 'Mount a volume' yaml 3 | add-lines
    { apply_change 2>&1 || true; } | matches 'annotate deployment trickster-gateway helm.sh/resource-policy=keep'
    eval "$(printed docs/guides/persistent-cache.md 'Mount a volume')"
  else
    printed docs/guides/persistent-cache.md 'Mount a volume' yaml 2 | add-lines
  fi
  apply_change
  eval "$(printed docs/guides/persistent-cache.md 'Mount a volume' sh 2)"
  eventually has_three_replicas
  request http://any/cached/hello --host shop.example.com --at every --status 200
  restart_pods
  expect_customized trickster-gateway
  for pod in $(replicas); do expect_hit "$pod" filesystem; done
}

remove_disk() {
  cp "$STATE"/without-disk/* ~/my-gateway/
  if uses_helm; then eval "$(printed docs/guides/persistent-cache.md 'Mount a volume' | sed s/deployment/statefulset/)"; fi
  apply_change
  # No controller of the test cluster releases a claim.
  eval "$(printed docs/getting-started/install.md 'Remove a setting') --wait=false"
  eventually has_three_replicas
  expect_customized trickster-gateway
  installed-objects | diff "$STATE/without-disk.yaml" -
}

has_three_replicas() { [ "$(replicas | wc -l)" = 3 ]; }

is_recorded() { kubectl -n trickster-gateway get configmap trickster-gateway-hostnames -o yaml | grep "$1"; }

# The pods see another namespace's claim to a hostname before its owner and the record are back.
restore_record() {
  cd "$STATE"
  class=$(k get ingress shop -o jsonpath='{.spec.ingressClassName}')
  claim() { kubectl -n "$1" create ingress blog --class "$class" --rule 'blog.example.com/*=origin:80'; }
  kubectl create namespace rival
  kubectl -n rival create service clusterip origin --tcp 80
  claim "$NAMESPACE"
  eventually is_recorded blog.example.com
  eval "$(printed docs/guides/backup.md 'What to back up')"
  k delete ingress blog
  claim rival
  eventually is_recorded rival
  kubectl -n trickster-gateway delete configmap trickster-gateway-hostnames --wait=false
  claim "$NAMESPACE"
  eventually is_recorded rival
  # The rival's Service has no endpoints.
  eventually request 'http://any/' --host blog.example.com --at every --status 503
  eval "$(printed docs/guides/backup.md Restore)"
  eventually request 'http://any/' --host blog.example.com --at every --status 200
}

# The leader has created the Service again, without what someone else had added.
restore_service() {
  cd "$STATE"
  own() { kubectl -n trickster-gateway get services -l gateway.networking.k8s.io/gateway-name=own -o name | grep .; }
  k create -f - <<YAML
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: own }
spec: { gatewayClassName: trickster-dedicated, listeners: [{ name: http, port: 80, protocol: HTTP }] }
YAML
  eventually own
  kubectl -n trickster-gateway label "$(own)" example.com/team=shop
  eval "$(printed docs/guides/backup.md 'What to back up' | sed "s|configmap trickster-gateway-hostnames|$(own)|")"
  kubectl -n trickster-gateway delete "$(own)" --wait=false
  eventually is_unlabelled
  eval "$(printed docs/guides/backup.md Restore)"
  kubectl -n trickster-gateway get services -l example.com/team=shop -o name | matches gateway-address
}

is_unlabelled() {
  kubectl -n trickster-gateway get services -l 'gateway.networking.k8s.io/gateway-name=own,!example.com/team' -o name | grep .
}

install_chart() {
  printed docs/getting-started/install.md 'Install with Helm' yaml | add-lines
  eval "$(printed docs/getting-started/install.md 'Install with Helm')"
}
