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
