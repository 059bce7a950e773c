# Sourced by the steps of the migrations. The old controller's address is in $STATE/old, and the gateway's in $STATE/new.
. ../walks.sh

# save_address old|new NAMESPACE SERVICE
save_address() {
  kubectl -n "$2" wait "service/$3" --for='jsonpath={.status.loadBalancer.ingress[0].ip}'
  kubectl -n "$2" get "service/$3" -o jsonpath='{.status.loadBalancer.ingress[0].ip}' >"$STATE/$1"
}

# serves old|new STATUS: the shop is open at that address, and the staff's host is refused with STATUS.
serves() {
  request "http://$(<"$STATE/$1")/" --host shop.example.com --status 200 &&
    request "http://$(<"$STATE/$1")/" --host staff.example.com --status "$2"
}

# published old|new: the Ingress reports that address.
published() { [ "$(k get ingress shop -o jsonpath='{.status.loadBalancer.ingress[*].ip}')" = "$(<"$STATE/$1")" ]; }

has_no_pods() { [ -z "$(kubectl -n "$1" get pods -o name)" ]; }

create_origin() {
  k apply -f test/e2e/fixtures/origin.yaml
  k rollout status deployment/origin
}

set_read_only() { printf '# configuration file\nkubernetes: { read_only: %s }\n' "$1" | add-lines; }
