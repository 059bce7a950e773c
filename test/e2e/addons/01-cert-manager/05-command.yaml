commands:
  # Setup 4 is refused until the owner of the host follows the instruction in the solver's Event.
  - run: kubectl -n certs get events --field-selector involvedObject.kind=Ingress,type=Warning
    expect: ['legacy\.test.*trickstercache\.org/acme-solver-namespaces: certs']
    retry: true
    timeout: 120
  - run: k annotate ingress legacy trickstercache.org/acme-solver-namespaces=certs
  - run: |
      kubectl wait --for=condition=Ready --timeout=180s certificate exact wild
      kubectl wait --for=condition=Ready --timeout=180s -n certs certificate third legacy
      kubectl wait --for=condition=Ready --timeout=180s -n infra certificate mixed
    timeout: 240
  # Every replica serves the certificates that pebble issued.
  - run: |
      for replica in $(replicas); do
        for host in third.test exact.test shop.wild.test mixed.test; do
          curl -fsS --cacert "$STATE/acme-root.pem" --resolve "$host:443:$replica" "https://$host/"
        done
      done
    retry: true
  - run: request "http://any/" --host shop.wild.test --at every --status 302
  # The other team's solvers run, and their status has the reason and the fix.
  - run: |
      kubectl -n other wait pods --all --for=condition=Ready --timeout=10s
      kubectl -n other get httproutes -o jsonpath='{range .items[*].status.parents[*].conditions[?(@.type=="Accepted")]}{.status} {.reason} {.message}{"\n"}{end}'
    expect:
      - 'False HostnameConflict [^\n]*both\.own\.test[^\n]*acme-solver-namespaces: other'
      - 'False HostnameConflict [^\n]*secure\.own\.test[^\n]*acme-solver-namespaces: other'
    retry: true
  # Each solver has the response, but no replica sends the challenge there.
  - run: |
      kubectl -n other get challenges --no-headers -o custom-columns=:spec.dnsName,:spec.token,:spec.key | while read -r host token key; do
        path=/.well-known/acme-challenge/$token
        for pod in $(kubectl -n other get pods -o jsonpath='{.items[*].status.podIP}'); do
          [ "$(curl -sS -H "Host: $host" "http://$pod:8089$path")" != "$key" ] || echo "solver has $host"
        done
        for replica in $(replicas); do
          [ "$(curl -sS -H "Host: $host" "http://$replica$path")" != "$key" ] || echo "gateway serves $host"
        done
      done
    expect: ['solver has both', 'solver has secure']
    reject: [gateway serves, 'curl:']
    retry: true
  - run: kubectl -n other get challenges -o jsonpath='{.items[*].status.state}'
    expect: ['^pending pending$']
  - run: kubectl -n other get secrets --field-selector type=kubernetes.io/tls -o name
    reject: [secret/]
