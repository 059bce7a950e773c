# What differs for Flux.

prepare_tool() {
  kubectl apply --server-side -f build/flux/crds
  eventually kubectl wait --for condition=Established -f build/flux/crds
  kubectl create namespace flux-system
}

start_controllers() {
  local flags=(--metrics-addr 0 --health-addr 0)
  start source-controller build/flux/bin/source-controller "${flags[@]}" \
    --storage-path "$TMPDIR" --storage-addr 127.0.0.1:9090 --storage-adv-addr 127.0.0.1:9090
  start kustomize-controller build/flux/bin/kustomize-controller "${flags[@]}"
  start helm-controller build/flux/bin/helm-controller "${flags[@]}"
}

source_object() { printed docs/guides/gitops.md Flux yaml && echo ---; }
folder_objects() { source_object && printed docs/guides/gitops.md Flux yaml 2; }
chart_objects() { source_object && printed docs/guides/gitops.md Flux yaml 3; }
route_objects() { folder_objects; }

# refresh [KIND]: does what a webhook of the Git server would.
refresh() { kubectl -n flux-system annotate "${1:-gitrepositories}" --all --overwrite "reconcile.fluxcd.io/requestedAt=$(date +%s%N)"; }

# report NAME: the commit and the condition Ready of a Kustomization or HelmRelease.
report() {
  local kind=kustomization
  if [ "$1" = trickster-gateway ] && uses_helm; then kind=helmrelease; fi
  kubectl -n flux-system get $kind "$1" -o jsonpath='{.status.lastAttemptedRevision} {range .status.conditions[?(@.type=="Ready")]}{.status} {.reason} {.message}{end}'
}

# The message tells the result for this commit from that for the previous one.
is_current() { report "$1" | matches " True .*${2:0:12}"; }
is_unhealthy() { refresh kustomizations && sleep 3 && report "$1" | matches "$2 False HealthCheckFailed"; }

is_refused() { report trickster-gateway | matches "annotate $1 trickster-gateway"; }

# switch_workload OLD NEW: steps 3 and 4 of the guide, which prints them for adding the disk cache.
switch_workload() {
  if uses_helm; then
    commit my-gateway "$2"
    await is_refused "$1"
    eval "$(printed docs/guides/persistent-cache.md 'Mount a volume' | sed "s/deployment/$1/")"
    refresh helmreleases
    synced trickster-gateway my-gateway
  else
    release "$2"
  fi
  eval "$(printed docs/guides/persistent-cache.md 'Mount a volume' sh 2 | sed "s/status statefulset/status $2/; s/delete deployment/delete $1/")"
}

expect_no_repeated_purge() {
  local before
  before=$(kubectl -n shop get cachepurge release-42 -o jsonpath='{.metadata.uid} {.status.completionTime}')
  git -C ~/shop commit --quiet --allow-empty --message unchanged
  refresh
  synced shop shop
  [ "$(kubectl -n shop get cachepurge release-42 -o jsonpath='{.metadata.uid} {.status.completionTime}')" = "$before" ]
}
