# A pod that may not read a kind stays unready, and `status` says why.
commands:
  - run: |
      kubectl get clusterrole trickster-gateway -o yaml | sed '/resourceVersion:/d' >"$STATE/role.yaml"
      sed '/- trickstertrafficpolicies$/d' "$STATE/role.yaml" | kubectl replace -f -
  - run: |
      ! kubectl auth can-i list trickstertrafficpolicies -A --as system:serviceaccount:trickster-gateway:trickster-gateway
    retry: true
  - run: kubectl -n trickster-gateway scale deployment trickster-gateway --replicas 3
  - run: kubectl trickster status -A
    expect: ['Missing RBAC permission: .* cannot list resource "trickstertrafficpolicies"']
    retry: true
  - run: '[ "$(replicas | wc -l)" = 2 ]'
  - run: kubectl replace -f "$STATE/role.yaml"
  - run: rolled-out
    timeout: 160
  - run: kubectl trickster status -A
    reject: [Missing RBAC]
    retry: true
    timeout: 90
  - run: kubectl -n trickster-gateway scale deployment trickster-gateway --replicas 2
