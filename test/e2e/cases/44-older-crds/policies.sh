# Sourced by the steps. Each route has a policy of its name: one is applied on the client, and one on the server.
apply_policies() {
  local side
  for side in client server; do
    k apply --server-side="$([ $side = server ] && echo true || echo false)" -f - <<YAML
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: $side }
spec: { targetRefs: [{ kind: HTTPRoute, name: $side }], $1 }
YAML
  done
}

both_get() {
  local side
  for side in client server; do request http://any/ --host "$side.$CASE.test" --at every --status "$1"; done
}
