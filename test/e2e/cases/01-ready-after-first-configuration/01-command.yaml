# A new replica that cannot read the cluster yet must not be asked for anything.
commands:
  - run: fault cut
  - run: |
      kubectl -n trickster-gateway get pods -l app.kubernetes.io/name=trickster-gateway -o name | sort >${STATE}/e2e-before
      kubectl -n trickster-gateway delete "$(head -1 ${STATE}/e2e-before)" --wait=false
  - run: |
      new=$(kubectl -n trickster-gateway get pods -l app.kubernetes.io/name=trickster-gateway -o name | sort | comm -13 ${STATE}/e2e-before - | head -1)
      kubectl -n trickster-gateway wait --for=jsonpath='{.status.phase}'=Running "$new" --timeout=10s
      echo "$new" >${STATE}/e2e-new
    retry: true
    timeout: 60
  - run: |
      for i in $(seq 10); do
        sleep 1
        kubectl -n trickster-gateway get "$(cat ${STATE}/e2e-new)" -o jsonpath='{.status.conditions[?(@.type=="Ready")].status}'
      done
    reject: ['True']
  - run: fault clear
  - run: kubectl -n trickster-gateway wait --for=condition=Ready "$(cat ${STATE}/e2e-new)" --timeout=60s
    timeout: 70
  - run: rolled-out
    timeout: 100
