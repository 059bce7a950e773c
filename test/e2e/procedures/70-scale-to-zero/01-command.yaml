# Installs what the guide needs. Prometheus and KEDA's operator run on the node.
commands:
  - run: |
      kubectl apply -k "$REPOSITORY/config/default"
      kubectl apply --server-side -f "$REPOSITORY/build/keda/crds"
      rolled-out
      [ "$(replicas | wc -l)" = 2 ]
      kubectl apply -k "$REPOSITORY/config/samples"
      kubectl -n shop rollout status deployment/shop
    timeout: 300
  - run: |
      kubectl apply -f prometheus.yaml
      cat >"$STATE/prometheus.yml" <<END
      global: { scrape_interval: 5s }
      scrape_configs:
        - job_name: trickster-gateway
          static_configs: [{ targets: [$(replicas | sed "s/.*/'&:8481'/" | paste -sd,)] }]
      END
  - run: >-
      prometheus --config.file "$STATE/prometheus.yml" --storage.tsdb.path "$STATE/prometheus"
      --web.listen-address 10.244.0.1:9090 >"$STATE/logs/prometheus.log" 2>&1
    background: prometheus
  # The operator requires a certificate for its metrics service, which only scaling beyond one pod uses.
  - run: |
      certificate keda keda keda.test
      mkdir "$STATE/keda"
      for file in crt key; do k get secret keda -o "jsonpath={.data.tls\.$file}" | base64 -d >"$STATE/keda/tls.$file"; done
      cp "$STATE/keda/tls.crt" "$STATE/keda/ca.crt"
  - run: >-
      env WATCH_NAMESPACE= POD_NAMESPACE="$NAMESPACE" KEDA_CLUSTER_OBJECT_NAMESPACE="$NAMESPACE"
      "$REPOSITORY/build/keda/bin/operator" --cert-dir "$STATE/keda" --enable-prometheus-metrics=false
      --health-probe-bind-address 127.0.0.1:8081 --metrics-service-bind-address 127.0.0.1:9666 >"$STATE/logs/keda.log" 2>&1
    background: keda
