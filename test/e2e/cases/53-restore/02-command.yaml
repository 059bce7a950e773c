commands:
  # The leader writes it again, without the routes that earlier cases left detached.
  - run: kubectl -n trickster-gateway delete configmap trickster-gateway-hostnames --wait=false
  - run: |
      k wait gateway first second own --for condition=Programmed --timeout=10s
      record=$(kubectl -n trickster-gateway get configmap trickster-gateway-hostnames -o yaml)
      for entry in shop.$CASE.test $(address first) $(address second); do grep -F $entry <<<"$record"; done
    retry: true
    timeout: 60
  # Saves the objects as a backup tool does, and deletes them while no pod runs.
  - run: |
      mkdir "$STATE/backup" && cd "$STATE/backup"
      save() {
        kubectl get "${@:2}" -o json | "$NODE" -e '
          const read = JSON.parse(require("fs").readFileSync(0, "utf8"));
          for (const { status, metadata: { name, namespace, labels, annotations }, ...rest } of read.items ?? [read])
            console.log(JSON.stringify({ ...rest, metadata: { name, namespace, labels, annotations } }));' >$1.json
      }
      echo "$(address first) $(address second)" >addresses
      save record -n trickster-gateway configmap trickster-gateway-hostnames
      save service -n trickster-gateway services -l gateway.networking.k8s.io/gateway-name=own
      save early gateway/second
      save late gateway/first gateway/own gateway/edge httproute/shop
      kubectl -n trickster-gateway scale deployment/trickster-gateway --replicas 0
      rolled-out
      kubectl delete -f .
      kubectl create -f record.json -f early.json
      kubectl create -f service.json -o jsonpath='{.metadata.uid}' >uid
    timeout: 120
  # The pods start before most objects, and while an unrelated aggregated API is down.
  - run: |
      kubectl apply -f "$FIXTURES/unavailable-api.yaml"
      trap 'kubectl delete -f "$FIXTURES/unavailable-api.yaml"' EXIT
      kubectl -n trickster-gateway scale deployment/trickster-gateway --replicas 2
      rolled-out
    timeout: 200
  # Another namespace claims the hostname before its owner is back.
  - run: |
      kubectl -n default create -f - <<YAML
      apiVersion: gateway.networking.k8s.io/v1
      kind: Gateway
      metadata: { name: rival }
      spec:
        gatewayClassName: trickster
        listeners: [{ name: http, protocol: HTTP, port: 80, hostname: shop.$CASE.test }]
      YAML
  - run: kubectl -n default get gateway rival -o yaml
    expect: ['being\s+restored']
    retry: true
    timeout: 60
  - run: kubectl create -f "$STATE/backup/late.json"
  - run: |
      cd "$STATE/backup"
      request http://any/ --host shop.$CASE.test --at every --status 200
      [ "$(address first) $(address second)" = "$(cat addresses)" ]
      address own
      [ "$(kubectl get -f service.json -o jsonpath='{.metadata.uid}')" = "$(cat uid)" ]
      eval "$(printed docs/guides/backup.md Restore sh 2)"
    reject: [restored]
    retry: true
    timeout: 60
  # The Service is the Gateway's again, and is deleted with it.
  - run: k delete gateway own && kubectl wait -f "$STATE/backup/service.json" --for delete --timeout=30s
  - run: kubectl -n default delete gateway/rival addresspool/$CASE gatewayclass/$CASE --wait=false
