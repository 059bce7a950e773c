# What the production example promises, with kustomize and with Helm.
. ../walks.sh

expect_production() {
  local account=system:serviceaccount:trickster-gateway:trickster-gateway
  wait_for_rollout
  has_three_replicas
  kubectl apply -k config/samples
  eventually request http://any/cached/hello --host shop.example.com --at every --status 200
  eventually eval "$(printed docs/getting-started/production.md '4. Before traffic arrives')"
  [ "$(eval "$(printed docs/guides/narrow-role.md 'Read Secrets only in some namespaces' sh 2)")" = no ]
  kubectl auth can-i list secrets -n shop --as $account
  [ "$(kubectl auth can-i patch services -n shop --as $account)" = no ]
  kubectl -n trickster-gateway get networkpolicy trickster-gateway
  kubectl -n trickster-gateway get service trickster-gateway -o jsonpath='{.spec.externalTrafficPolicy}' | matches Local
}

# add_monitoring FILE
add_monitoring() {
  kubectl apply -f "$FIXTURES/prometheus-operator.yaml"
  sed -i '$s/# //' ~/my-gateway/"$1"
  apply_change
  [ "$(kubectl -n trickster-gateway get podmonitors,prometheusrules -l release=kube-prometheus-stack -o name | wc -l)" = 2 ]
}

turn_on_grants() {
  local heading='Turn on grants in an installation in use' write run
  write=$(printed docs/guides/onboard-a-team.md "$heading")
  run=$(printed docs/guides/onboard-a-team.md "$heading" sh 2)
  printed docs/guides/onboard-a-team.md '1. Prepare the cluster' yaml | sed s/block/detect/ | add-lines
  apply_change
  rolled-out
  (cd "$STATE" && eval "$write" && eval "$run")
  printed docs/guides/onboard-a-team.md '1. Prepare the cluster' yaml | add-lines
  apply_change
  rolled-out
}

# The guide as its two readers follow it. The team's commands run with nothing but the role `edit` in its namespace.
onboard_team() {
  local pods
  turn_on_grants
  pods=$(kubectl -n trickster-gateway get pods -o name)
  printed docs/guides/onboard-a-team.md '1. Prepare the cluster' yaml 2 | kubectl apply -f -
  printed docs/guides/onboard-a-team.md '2. Create the namespace' yaml | kubectl apply -f -
  (
    kubectl config view --raw --flatten |
      sed 's/^  user:$/&\n    as: ann\n    as-groups: [blog-developers]/' >"$STATE/developer.kubeconfig"
    export KUBECONFIG=$STATE/developer.kubeconfig
    [ "$(kubectl auth can-i list pods -n trickster-gateway)" = no ]
    eventually kubectl auth can-i create listenersets -n blog
    cd "$STATE"
    sed 's/: origin/: blog/' "$FIXTURES/origin.yaml" | kubectl -n blog apply -f -
    kubectl -n blog rollout status deployment/blog
    eval "$(printed docs/guides/onboard-a-team.md '3. Serve a hostname')"
    printed docs/guides/onboard-a-team.md '3. Serve a hostname' yaml | kubectl apply -f -
    eval "$(printed docs/guides/onboard-a-team.md '3. Serve a hostname' sh 2)" | matches 'Service/blog/blog|blog/blog:80'
    printed docs/guides/onboard-a-team.md '4. Receive alerts' yaml | kubectl apply -f -
    timeout 30 bash -c "exec $(printed docs/guides/onboard-a-team.md '5. Watch requests')" >"$STATE/tail" &
  )
  eventually request https://any/ --host blog.example.com --at every --status 200 --subject blog.example.com
  eventually fails_in_tail
  if grep shop.example.com "$STATE/tail"; then return 1; fi
  eval "$(printed docs/guides/onboard-a-team.md 'Remove a team')"
  eventually eval '! request https://any/ --host blog.example.com --at leader --status 200'
  request http://any/cached/hello --host shop.example.com --at every --status 200
  kubectl trickster status -A | { ! grep 'Missing RBAC'; }
  [ "$(kubectl -n trickster-gateway get pods -o name)" = "$pods" ]
}

fails_in_tail() {
  request 'http://any/?status=500' --host shop.example.com --at leader
  request 'https://any/missing?status=404' --host blog.example.com --at every --status 404
  grep /missing "$STATE/tail"
}
