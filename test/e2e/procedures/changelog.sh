# Installs the previous release by its own manual, and upgrades it with nothing but the steps of the changelog.
. ../migrations.sh

EARLIER=$STATE/earlier
PREVIOUS_MANUAL=$REPOSITORY/build/previous-release

# runs_image IMAGE: the rollout has ended, and every pod runs that image.
runs_image() {
  wait_for_rollout
  rolled-out
  kubectl -n trickster-gateway get pods -o jsonpath='{.items[*].spec.containers[*].image}{"\n"}' | matches "^($1:\S+ ?)+$"
}

# The test cluster already has the image and the Gateway API.
install_by_readme() (
  copy-previous-release "$EARLIER"
  cd "$EARLIER"
  trap 'kill $(jobs -p)' EXIT
  eval "$(MANUAL=$PREVIOUS_MANUAL printed README.md 'Install in a cluster' |
    grep -v -e '^make image$' -e '^kind load ' -e '/experimental-install.yaml$')"
)

# The steps of the guide, up to the point where the gateway has taken over.
install_by_ingress_nginx_guide() (
  export MANUAL=$PREVIOUS_MANUAL
  copy-previous-release "$EARLIER"
  (cd "$EARLIER" && eval "$(printed docs/getting-started/install.md 'Create your folder')")
  install_old
  install_gateway
  delete_webhook
  take_over
)

# The changelog's steps for every installation. The edits of its other entries are for a cloud's load balancer, which the
# test cluster does not have, or for settings that these installations do not use.
upgrade() {
  eval "$(printed docs/guides/upgrade.md 'Check the cluster')"
  eval "$(printed docs/guides/upgrade.md 'See what changes') || [ \$? = 1 ]" >/dev/null
  eval "$(printed docs/guides/upgrade.md Upgrade)"
  runs_image trickster-gateway
}

roll_back_gateway() {
  eval "$(printed docs/guides/upgrade.md 'Roll back')"
  runs_image trickster-gateway-previous
}
