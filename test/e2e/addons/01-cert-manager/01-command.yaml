# The case's namespace is the team that owns the sites. `infra` owns the Gateway, `certs` holds Certificates, and
# `other` is another team. Every name resolves to the shared address.
commands:
  - run: for name in infra certs other; do kubectl create namespace $name; done
  - run: certificate own own '*.own.test'
  - run: >-
      "$REPOSITORY/build/pebble/bin/pebble-challtestsrv" -dnsserver 127.0.0.1:8053 -management 127.0.0.1:8055
      -defaultIPv4 "$(address)" -defaultIPv6 '' -http01 '' -https01 '' -tlsalpn01 '' -doh '' >"$STATE/logs/dns.log" 2>&1
    background: dns
  # By default, pebble adds random delays, rejects some nonces and reuses some authorizations.
  - run: >-
      env -C "$REPOSITORY/build/pebble" PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 PEBBLE_AUTHZREUSE=0
      bin/pebble -config "$PWD/pebble.json" -dnsserver 127.0.0.1:8053 >"$STATE/logs/pebble.log" 2>&1
    background: pebble
  - run: curl -fsS --cacert "$REPOSITORY/build/pebble/certs/pebble.minica.pem" -o "$STATE/acme-root.pem" https://127.0.0.1:15000/roots/0
    retry: true
  - run: >-
      "$REPOSITORY/build/addons/bin/cert-manager" -nameserver 127.0.0.1:8053 >"$STATE/logs/cert-manager.log" 2>&1
    background: cert-manager
