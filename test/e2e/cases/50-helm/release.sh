# Sourced by each step. `h3` and `h4` run Helm 3 and Helm 4 on a release beside the installation of the other cases.
h() {
  local program command=$2
  program=$("$REPOSITORY/hack/install-tool.sh" "$1")
  shift 2
  case $command in
    install) set -- "$REPOSITORY/config/chart" --values "$REPOSITORY/test/e2e/cases/50-helm/values.yaml" "$@" ;;
    upgrade) set -- "$REPOSITORY/config/chart" --reuse-values "$@" ;;
  esac
  "$program" "$command" --namespace "$NAMESPACE" edge "$@" 2>&1
}
h3() { h helm3 "$@"; }
h4() { h helm4 "$@"; }

ports() { service-ports "$NAMESPACE" edge-trickster-gateway http=80/TCP https=443/TCP "$@"; }
identity() { k get service edge-trickster-gateway -o jsonpath='{.metadata.uid} {.spec.clusterIP} {.spec.ports[?(@.name=="https")].nodePort}'; }

# Prints the output of a command that must fail.
refused() {
  if "$@"; then echo "not refused: $*"; return 1; fi
}

# Runs an upgrade that the chart must refuse, then repeats it with the flags that the refusal names.
as_instructed() {
  local before refusal
  before=$(k get service,configmap,secret -o jsonpath='{.items[*].metadata.resourceVersion}')
  refusal=$(refused "$@") || { echo "$refusal"; return 1; }
  echo "$refusal"
  [ "$(k get service,configmap,secret -o jsonpath='{.items[*].metadata.resourceVersion}')" = "$before" ] || return 1
  # shellcheck disable=SC2046
  "$@" $(grep -e '^ *--force' <<<"$refusal")
}
