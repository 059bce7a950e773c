# Adds and removes 443/UDP in the installation of all cases. Only server-side apply can add it.
# The label limits each apply to the Services and the Deployment.
commands:
  - run: |
      apply() { kubectl kustomize "$1" | kubectl apply "${@:2}" --selector app.kubernetes.io/name=trickster-gateway -f - 2>&1; }
      ports() { service-ports trickster-gateway trickster-gateway http=80/TCP https=443/TCP "$@"; }
      on=$FIXTURES/http3 off=$REPOSITORY/config/default
      apply "$off"
      apply "$on" && exit 1
      ports
      apply "$on" --server-side
      ports http3=443/UDP
      apply "$off" --server-side
      ports
      apply "$on" --server-side
      apply "$on"
      ports http3=443/UDP
      apply "$off"
      ports
    timeout: 120
    expect: ['would remove 443/TCP']
