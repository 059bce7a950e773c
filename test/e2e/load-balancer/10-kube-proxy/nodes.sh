# Sourced by the steps. Four nodes and the load balancer each have a network namespace:
#
#   outside 198.18.N.1 -- 198.18.N.2 node-N 198.19.N.2 -- 198.19.N.1 the cluster's network, with the pods
#
# The load balancer has another address for each node, so that a pod's replies return through the same node.
NODES='1 2 3 4'
LOG=$STATE/logs/load-balancer.log

# link NAMESPACE DEVICE ADDRESS
link() { ip -n "$1" address add "$3/24" dev "$2" && ip -n "$1" link set "$2" up; }

add_nodes() {
  local n
  # The runner has its own mounts, so these namespaces end with it.
  mount --mkdir -t tmpfs tmpfs /run/netns
  ip netns attach cluster $$
  ip netns add outside
  ip -n outside link set lo up
  sysctl -qw net.ipv4.ip_forward=1
  for n in $NODES; do
    ip netns add node-$n
    ip -n node-$n link add outside type veth peer node-$n netns outside
    ip -n node-$n link add cluster type veth peer node-$n netns cluster
    link outside node-$n 198.18.$n.1
    link node-$n outside 198.18.$n.2
    link node-$n cluster 198.19.$n.2
    link cluster node-$n 198.19.$n.1
    ip -n node-$n link set lo up
    ip -n node-$n route add default via 198.19.$n.1
    ip route add 198.18.$n.0/24 via 198.19.$n.2
    ip netns exec node-$n sysctl -qw net.ipv4.ip_forward=1
    kubectl create -f - <<YAML
apiVersion: v1
kind: Node
metadata: { name: node-$n }
status: { addresses: [{ type: InternalIP, address: 10.244.0.1 }] } # where the API server finds the agent
YAML
  done
}

# The zeros keep kube-proxy from changing settings of the machine.
run_kube_proxies() {
  local n
  for n in $NODES; do
    ip netns exec node-$n setpriv --pdeathsig KILL "$REPOSITORY/build/cluster/bin/kube-proxy" --kubeconfig "$KUBECONFIG" \
      --hostname-override node-$n --proxy-mode iptables --nodeport-addresses 198.18.$n.0/24 \
      --conntrack-max-per-core 0 --oom-score-adj 0 >"$STATE/logs/kube-proxy-$n.log" 2>&1 &
  done
  wait -n
}

published() { kubectl -n trickster-gateway get service trickster-gateway -o jsonpath="$1"; }

run_load_balancer() {
  exec ip netns exec outside load-balancer --port "$(published '{.spec.ports[?(@.port==80)].nodePort}')" \
    --health-port "$(published '{.spec.healthCheckNodePort}')" $(printf '198.18.%s.2 ' $NODES) >"$LOG"
}

# logged COUNT EVENT
logged() { cat "$LOG" && [ "$(grep -c "$2" "$LOG")" = "$1" ]; }
