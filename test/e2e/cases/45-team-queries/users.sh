# Sourced by the steps.

# add_user ROLE: a user with that built-in role in the case's namespace, and no other rights.
add_user() {
  local config="$STATE/$1.kubeconfig"
  k create serviceaccount "$1"
  k create rolebinding "$1" --clusterrole="$1" --serviceaccount="$NAMESPACE:$1"
  kubectl config view --raw --flatten >"$config"
  kubectl --kubeconfig "$config" config set-credentials "$1" --token="$(k create token "$1")"
  kubectl --kubeconfig "$config" config set-context --current --user="$1"
}

# as ROLE COMMAND: runs a shell command as that user.
as() {
  KUBECONFIG="$STATE/$1.kubeconfig" bash -c "$2"
}

# guide N: the Nth command of the guide, for this case.
guide() {
  printed docs/guides/kubectl-plugin.md 'Use it with rights in one namespace' | sed -n "$1p" |
    sed "s/-n shop/-n $NAMESPACE/; s/example.com/$CASE.test/; s/5xx/2xx/; s/--for 5m/--for 5s/"
}

# Sends requests of both teams to every replica until the shell ends.
send_traffic() {
  while sleep 0.3; do
    request "http://any/page?cc=max-age=600" --host "shop.$CASE.test" --at every
    request "http://any/rival-path" --host "rival.$CASE.test" --at every
  done >/dev/null 2>&1 &
  trap "kill $!" EXIT
}
