# Made by `make chart`; change config/ and crds/ instead.
groups:
  - name: trickster-gateway.traffic
    rules:
      - alert: TricksterHighErrorRate
        expr: |
          label_join(label_replace(label_replace(
            sum by (namespace, job, route_namespace, route_kind, route_name) (rate(trickster_route_responses_total{code=~"5.."}[5m]))
              / sum by (namespace, job, route_namespace, route_kind, route_name) (rate(trickster_route_responses_total[5m])) > 0.05
            and sum by (namespace, job, route_namespace, route_kind, route_name) (rate(trickster_route_responses_total{code=~"5.."}[5m])) > 0.1,
            "gateway_namespace", "$1", "namespace", "(.*)"), "namespace", "$1", "route_namespace", "(.+)"),
            "route", "/", "route_kind", "route_namespace", "route_name")
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests to {{ $labels.route }} fail with 5xx."
          runbook_url: docs/guides/runbook.md#tricksterhigherrorrate
      - alert: TricksterRouteFailingOver
        expr: |
          label_replace(label_replace(
            sum by (namespace, job, route, backend) (rate(trickster_route_failovers_total[3m])) > 0,
            "gateway_namespace", "$1", "namespace", "(.*)"), "namespace", "$1", "route", "[^/]+/([^/]+)/.*")
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.route }} is failing over, because {{ $labels.backend }} has no usable endpoint."
          runbook_url: docs/guides/runbook.md#tricksterroutefailingover
      - alert: TricksterCertificateExpiresSoon
        expr: |
          label_replace(label_replace(
            min by (namespace, job, certificate) (trickster_tls_certificate_expiration_time_seconds) - time()
              < 14 * 86400 >= 2 * 86400,
            "gateway_namespace", "$1", "namespace", "(.*)"), "namespace", "$1", "certificate", "([a-z0-9-]+)/.*")
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The certificate in Secret {{ $labels.certificate }} expires in {{ $value | humanizeDuration }}.
          runbook_url: docs/guides/runbook.md#trickstercertificateexpiressoon
      - alert: TricksterCertificateExpiring
        expr: |
          label_replace(label_replace(
            min by (namespace, job, certificate) (trickster_tls_certificate_expiration_time_seconds) - time() < 2 * 86400,
            "gateway_namespace", "$1", "namespace", "(.*)"), "namespace", "$1", "certificate", "([a-z0-9-]+)/.*")
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The certificate in Secret {{ $labels.certificate }} has expired or expires within 2 days.
          runbook_url: docs/guides/runbook.md#trickstercertificateexpiring
      - alert: TricksterWorkerRestarted
        expr: |
          sum by (namespace, job, instance) (
            increase(trickster_engine_worker_restarts_total[15m]) > 0
            or (trickster_engine_worker_restarts_total > 0 unless trickster_engine_worker_restarts_total offset 15m)
          )
        labels:
          severity: warning
        annotations:
          summary: A worker thread of {{ $labels.instance }} was restarted in the last 15 minutes.
          runbook_url: docs/guides/runbook.md#tricksterworkerrestarted
  - name: trickster-gateway.cache
    rules:
      - alert: TricksterCacheTierDown
        expr: min by (namespace, job, cache_name, provider) (trickster_cache_tier_up) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The {{ $labels.provider }} tier of cache {{ $labels.cache_name }} is unavailable.
          runbook_url: docs/guides/runbook.md#trickstercachetierdown
      - alert: TricksterCacheTierErrors
        expr: |
          sum by (namespace, job, cache_name, provider) (rate(trickster_cache_operation_objects_total{status="error"}[5m]))
            / sum by (namespace, job, cache_name, provider) (rate(trickster_cache_operation_objects_total[5m])) > 0.1
          unless min by (namespace, job, cache_name, provider) (trickster_cache_tier_up) == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanizePercentage }} of the operations on the {{ $labels.provider }} tier of cache {{ $labels.cache_name }} fail."
          runbook_url: docs/guides/runbook.md#trickstercachetiererrors
      - alert: TricksterFirewallFailing
        expr: |
          label_replace(label_replace(
            sum by (namespace, job, policy) (rate(trickster_waf_requests_total{result=~"failed|skipped"}[5m])) > 0,
            "gateway_namespace", "$1", "namespace", "(.*)"), "namespace", "$1", "policy", "([a-z0-9-]+)/.*")
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The firewall {{ $labels.policy }} cannot inspect some requests.
          runbook_url: docs/guides/runbook.md#tricksterfirewallfailing
  - name: trickster-gateway.control-plane
    rules:
      - alert: TricksterConfigurationFileRejected
        expr: min by (namespace, job) (trickster_config_last_reload_successful) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The configuration file is invalid. Running pods keep the previous version, but new pods cannot start.
          runbook_url: docs/guides/runbook.md#tricksterconfigurationfilerejected
      - alert: TricksterConfigurationNotApplied
        expr: min by (namespace, job) (trickster_kgw_last_reconcile_successful) == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The gateway cannot apply the current objects and still serves an older configuration.
          runbook_url: docs/guides/runbook.md#tricksterconfigurationnotapplied
      - alert: TricksterSourceOutOfSync
        expr: max by (namespace, job, kind, watched_namespace) (trickster_kgw_sources_out_of_sync) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The watch of {{ $labels.kind }} is out of sync, so changes may not take effect.
          runbook_url: docs/guides/runbook.md#trickstersourceoutofsync
      - alert: TricksterObjectsRejected
        expr: max by (namespace, job, kind) (trickster_kgw_objects{state="bad"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Objects of kind {{ $labels.kind }} with a failing condition: {{ $value }}."
          runbook_url: docs/guides/runbook.md#tricksterobjectsrejected
      - alert: TricksterNoLeader
        expr: |
          max by (namespace, job) (trickster_kgw_leader) == 0
          and count by (namespace, job) (trickster_gateway_api_available)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: No replica is the leader, so statuses and Events are not written.
          runbook_url: docs/guides/runbook.md#tricksternoleader
