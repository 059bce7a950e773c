# Adds and removes 443/UDP in the installation of all cases. Only server-side apply can add it.
# The label limits each apply to the Services and the Deployment.
commands:
  - run: |
      cd "$REPOSITORY"
      new-folder
      # The pods stay as long as their file does.
      cp config/manager/trickster-gateway.yaml ~/my-gateway/
      kubectl() { command kubectl "$@" --selector app.kubernetes.io/name=trickster-gateway 2>&1; }
      client_side() { eval "$(printed docs/getting-started/install.md 'Apply a change')"; }
      server_side() { eval "$(printed docs/guides/http3.md 'Expose the UDP port')"; }
      on() { printed docs/guides/http3.md 'Expose the UDP port' yaml | add-lines; }
      off() { cp config/template/kustomization.yaml ~/my-gateway/; }
      ports() { service-ports trickster-gateway trickster-gateway http=80/TCP https=443/TCP "$@"; }
      client_side
      on
      client_side && exit 1
      ports
      server_side
      ports http3=443/UDP
      off
      server_side
      ports
      on
      server_side
      client_side
      ports http3=443/UDP
      off
      client_side
      ports
    timeout: 120
    expect: ['would remove 443/TCP']
