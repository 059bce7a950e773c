# For `promtool test rules`. Each alert has a case in which it fires and a similar one in which it must not.
rule_files:
  - ../../config/chart/generated/alert-rules.yaml
evaluation_interval: 1m
tests:
  - name: a route with more than 5 % errors fires, summed over replicas; a quiet or healthy route does not
    interval: 1m
    input_series:
      - series: trickster_route_responses_total{namespace="edge",job="g",instance="a",route_namespace="shop",route_kind="Ingress",route_name="cart",code="500"}
        values: 0+60x20
      - series: trickster_route_responses_total{namespace="edge",job="g",instance="b",route_namespace="shop",route_kind="Ingress",route_name="cart",code="200"}
        values: 0+540x20
      - series: trickster_route_responses_total{namespace="edge",job="g",instance="a",route_namespace="shop",route_kind="Ingress",route_name="quiet",code="500"}
        values: 0+1x20
      - series: trickster_route_responses_total{namespace="edge",job="g",instance="a",route_namespace="shop",route_kind="Ingress",route_name="busy",code="500"}
        values: 0+60x20
      - series: trickster_route_responses_total{namespace="edge",job="g",instance="a",route_namespace="shop",route_kind="Ingress",route_name="busy",code="200"}
        values: 0+6000x20
    alert_rule_test:
      - { eval_time: 4m, alertname: TricksterHighErrorRate }
      - eval_time: 15m
        alertname: TricksterHighErrorRate
        exp_alerts:
          - exp_labels:
              severity: critical
              job: g
              namespace: shop
              gateway_namespace: edge
              route: Ingress/shop/cart
              route_namespace: shop
              route_kind: Ingress
              route_name: cart
            exp_annotations:
              summary: 10% of the requests to Ingress/shop/cart fail with 5xx.
              runbook_url: docs/guides/runbook.md#tricksterhigherrorrate

  - name: a route that keeps failing over fires; one that failed over for a moment does not
    interval: 1m
    input_series:
      - series: trickster_route_failovers_total{namespace="edge",job="g",instance="a",route="HTTPRoute/shop/cart",backend="Service/shop/cart/80"}
        values: 0+60x20
      - series: trickster_route_failovers_total{namespace="edge",job="g",instance="a",route="HTTPRoute/shop/blip",backend="Service/shop/blip/80"}
        values: 0+0x4 30+0x15
    alert_rule_test:
      - { eval_time: 4m, alertname: TricksterRouteFailingOver }
      - eval_time: 10m
        alertname: TricksterRouteFailingOver
        exp_alerts:
          - exp_labels:
              {
                severity: warning,
                job: g,
                namespace: shop,
                gateway_namespace: edge,
                route: HTTPRoute/shop/cart,
                backend: Service/shop/cart/80,
              }
            exp_annotations:
              summary: HTTPRoute/shop/cart is failing over, because Service/shop/cart/80 has no usable endpoint.
              runbook_url: docs/guides/runbook.md#tricksterroutefailingover

  - name: a certificate fires one of the two expiry alerts, by its remaining lifetime
    interval: 1m
    input_series:
      - series: trickster_tls_certificate_expiration_time_seconds{namespace="edge",job="g",certificate="shop/fresh"}
        values: 5184000+0x130
      - series: trickster_tls_certificate_expiration_time_seconds{namespace="edge",job="g",certificate="shop/soon"}
        values: 871200+0x130
      - series: trickster_tls_certificate_expiration_time_seconds{namespace="edge",job="g",certificate="shop/expired"}
        values: 60+0x130
    alert_rule_test:
      - eval_time: 2h
        alertname: TricksterCertificateExpiresSoon
        exp_alerts:
          - exp_labels:
              { severity: warning, job: g, namespace: shop, gateway_namespace: edge, certificate: shop/soon }
            exp_annotations:
              summary: The certificate in Secret shop/soon expires in 10d 0h 0m 0s.
              runbook_url: docs/guides/runbook.md#trickstercertificateexpiressoon
      - eval_time: 2h
        alertname: TricksterCertificateExpiring
        exp_alerts:
          - exp_labels:
              {
                severity: critical,
                job: g,
                namespace: shop,
                gateway_namespace: edge,
                certificate: shop/expired,
              }
            exp_annotations:
              summary: The certificate in Secret shop/expired has expired or expires within 2 days.
              runbook_url: docs/guides/runbook.md#trickstercertificateexpiring

  - name: a worker restart fires for 15 minutes, also when the series starts at 1
    interval: 1m
    input_series:
      - series: trickster_engine_worker_restarts_total{job="g",instance="a"}
        values: 0+0x19 1+0x40
      - series: trickster_engine_worker_restarts_total{job="g",instance="b"}
        values: _x20 1+0x40
      - series: trickster_engine_worker_restarts_total{job="g",instance="c"}
        values: 0+0x60
    alert_rule_test:
      - { eval_time: 10m, alertname: TricksterWorkerRestarted }
      - eval_time: 25m
        alertname: TricksterWorkerRestarted
        exp_alerts:
          - exp_labels: { severity: warning, job: g, instance: a }
            exp_annotations:
              summary: A worker thread of a was restarted in the last 15 minutes.
              runbook_url: docs/guides/runbook.md#tricksterworkerrestarted
          - exp_labels: { severity: warning, job: g, instance: b }
            exp_annotations:
              summary: A worker thread of b was restarted in the last 15 minutes.
              runbook_url: docs/guides/runbook.md#tricksterworkerrestarted
      - { eval_time: 45m, alertname: TricksterWorkerRestarted }

  - name: a tier that is down fires one alert, and a tier with errors the other
    interval: 1m
    input_series:
      - series: trickster_cache_tier_up{job="g",instance="a",cache_name="default",provider="redis"}
        values: 1 1 0+0x30
      - series: trickster_cache_tier_up{job="g",instance="b",cache_name="default",provider="redis"}
        values: 1+0x32
      - series: trickster_cache_operation_objects_total{job="g",cache_name="default",provider="redis",status="error"}
        values: 0+60x32
      - series: trickster_cache_tier_up{job="g",instance="a",cache_name="disk",provider="filesystem"}
        values: 1+0x32
      - series: trickster_cache_operation_objects_total{job="g",cache_name="disk",provider="filesystem",status="error"}
        values: 0+60x32
      - series: trickster_cache_operation_objects_total{job="g",cache_name="disk",provider="filesystem",status="ok"}
        values: 0+180x32
    alert_rule_test:
      - { eval_time: 5m, alertname: TricksterCacheTierDown }
      - eval_time: 20m
        alertname: TricksterCacheTierDown
        exp_alerts:
          - exp_labels: { severity: warning, job: g, cache_name: default, provider: redis }
            exp_annotations:
              summary: The redis tier of cache default is unavailable.
              runbook_url: docs/guides/runbook.md#trickstercachetierdown
      - eval_time: 20m
        alertname: TricksterCacheTierErrors
        exp_alerts:
          - exp_labels: { severity: warning, job: g, cache_name: disk, provider: filesystem }
            exp_annotations:
              summary: 25% of the operations on the filesystem tier of cache disk fail.
              runbook_url: docs/guides/runbook.md#trickstercachetiererrors

  - name: failed inspections fire, and blocked requests do not
    interval: 1m
    input_series:
      - series: trickster_waf_requests_total{namespace="edge",job="g",policy="shop/a",result="failed"}
        values: 0+60x20
      - series: trickster_waf_requests_total{namespace="edge",job="g",policy="shop/b",result="blocked"}
        values: 0+60x20
    alert_rule_test:
      - eval_time: 15m
        alertname: TricksterFirewallFailing
        exp_alerts:
          - exp_labels:
              { severity: warning, job: g, namespace: shop, gateway_namespace: edge, policy: shop/a }
            exp_annotations:
              summary: The firewall shop/a cannot inspect some requests.
              runbook_url: docs/guides/runbook.md#tricksterfirewallfailing

  - name: rejected configuration fires until it is corrected
    interval: 1m
    input_series:
      - series: trickster_config_last_reload_successful{job="g",instance="a"}
        values: 0+0x20 1+0x10
      - series: trickster_kgw_last_reconcile_successful{job="g",instance="a"}
        values: 0+0x20 1+0x10
      - series: trickster_kgw_last_reconcile_successful{job="g",instance="b"}
        values: 1+0x31
      - series: trickster_kgw_objects{job="g",instance="a",kind="HTTPRoute",state="bad"}
        values: 2+0x20 0+0x10
      - series: trickster_kgw_objects{job="g",instance="b",kind="HTTPRoute",state="bad"}
        values: 2+0x20 0+0x10
      - series: trickster_kgw_objects{job="g",instance="a",kind="Gateway",state="ok"}
        values: 1+0x31
    alert_rule_test:
      - eval_time: 18m
        alertname: TricksterConfigurationFileRejected
        exp_alerts:
          - exp_labels: { severity: warning, job: g }
            exp_annotations:
              summary: The configuration file is invalid. Running pods keep the previous version, but new pods cannot start.
              runbook_url: docs/guides/runbook.md#tricksterconfigurationfilerejected
      - eval_time: 18m
        alertname: TricksterConfigurationNotApplied
        exp_alerts:
          - exp_labels: { severity: critical, job: g }
            exp_annotations:
              summary: The gateway cannot apply the current objects and still serves an older configuration.
              runbook_url: docs/guides/runbook.md#tricksterconfigurationnotapplied
      - eval_time: 18m
        alertname: TricksterObjectsRejected
        exp_alerts:
          - exp_labels: { severity: warning, job: g, kind: HTTPRoute }
            exp_annotations:
              summary: 'Objects of kind HTTPRoute with a failing condition: 2.'
              runbook_url: docs/guides/runbook.md#tricksterobjectsrejected
      - { eval_time: 25m, alertname: TricksterConfigurationFileRejected }
      - { eval_time: 25m, alertname: TricksterConfigurationNotApplied }
      - { eval_time: 25m, alertname: TricksterObjectsRejected }

  - name: a watch that stays out of sync fires, and a restart of the API server does not
    interval: 1m
    input_series:
      - series: trickster_kgw_sources_out_of_sync{job="g",instance="a",kind="HTTPRoute",state="stale"}
        values: 1 1 stale
      - series: trickster_kgw_sources_out_of_sync{job="g",instance="a",kind="ConfigMap",watched_namespace="shop",state="unreadable"}
        values: 1+0x10 stale
    alert_rule_test:
      - { eval_time: 3m, alertname: TricksterSourceOutOfSync }
      - eval_time: 6m
        alertname: TricksterSourceOutOfSync
        exp_alerts:
          - exp_labels: { severity: warning, job: g, kind: ConfigMap, watched_namespace: shop }
            exp_annotations:
              summary: The watch of ConfigMap is out of sync, so changes may not take effect.
              runbook_url: docs/guides/runbook.md#trickstersourceoutofsync
      - { eval_time: 13m, alertname: TricksterSourceOutOfSync }

  - name: a missing leader fires, and a failover or a standalone process does not
    interval: 1m
    input_series:
      - series: trickster_kgw_leader{job="standalone",instance="c"}
        values: 0+0x35
      - series: trickster_gateway_api_available{job="g",instance="a"}
        values: 1+0x35
      - series: trickster_kgw_leader{job="g",instance="a"}
        values: 1+0x4 0+0x30
      - series: trickster_kgw_leader{job="g",instance="b"}
        values: 0+0x5 1+0x9 0+0x19
    alert_rule_test:
      - { eval_time: 12m, alertname: TricksterNoLeader }
      - eval_time: 25m
        alertname: TricksterNoLeader
        exp_alerts:
          - exp_labels: { severity: warning, job: g }
            exp_annotations:
              summary: No replica is the leader, so statuses and Events are not written.
              runbook_url: docs/guides/runbook.md#tricksternoleader
