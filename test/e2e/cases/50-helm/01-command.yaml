commands:
  # Helm 3: the chart runs, and a large number is a valid class parameter.
  - run: |
      . "$REPOSITORY/test/e2e/cases/50-helm/release.sh"
      h3 install --set replicas=1 --wait
      kubectl wait gatewayclass/helm --for=condition=Accepted --timeout=60s
      h3 upgrade --set replicas=0
      ports
    timeout: 180
  # Turning HTTP/3 on is refused until the instructions are followed. Other upgrades then keep both protocols.
  - run: |
      . "$REPOSITORY/test/e2e/cases/50-helm/release.sh"
      before=$(identity)
      as_instructed h3 upgrade --set http3=true
      ports http3=443/UDP
      [ "$(identity)" = "$before" ]
      h3 upgrade --set podLabels.team=web
      ports http3=443/UDP
      h3 upgrade --set 'service.extraPorts[0].name=web,service.extraPorts[0].port=8080'
      ports http3=443/UDP web=8080/TCP
      h3 rollback 3
      ports http3=443/UDP
    timeout: 180
    expect: ['port 443 of Service edge-trickster-gateway from TCP to TCP\+UDP']
  # A rollback is not rendered, so the admission policy stops the patch that would replace 443/TCP.
  - run: |
      . "$REPOSITORY/test/e2e/cases/50-helm/release.sh"
      h3 rollback 2
      ports
      refused h3 rollback 3
      ports
      h3 rollback 3 --force
      ports http3=443/UDP
      as_instructed h3 upgrade --set http3=false
      ports
    timeout: 180
    expect: ['would remove 443/TCP']
  # Helm 4 keeps patching a release that Helm 3 installed.
  - run: |
      . "$REPOSITORY/test/e2e/cases/50-helm/release.sh"
      as_instructed h4 upgrade --set http3=true
      ports http3=443/UDP
      as_instructed h4 upgrade --set http3=false
      ports
      h4 uninstall --wait
    timeout: 180
    expect: ['--force-replace']
  # Helm 4 installs over the CRDs that kubectl installed, and its server-side apply needs no flags.
  - run: |
      . "$REPOSITORY/test/e2e/cases/50-helm/release.sh"
      h4 install
      h4 upgrade --set http3=true
      ports http3=443/UDP
      h4 upgrade --set http3=false
      ports
      h4 rollback 2
      ports http3=443/UDP
      h4 rollback 1
      ports
      h4 uninstall
    timeout: 180
