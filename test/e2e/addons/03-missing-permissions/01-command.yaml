commands:
  - run: |
      kubectl get clusterrole trickster-gateway-status -o yaml | sed '/resourceVersion:/d' >"$STATE/role.yaml"
      sed '/- gateways\/status$/d' "$STATE/role.yaml" | kubectl replace -f -
  - run: |
      ! kubectl auth can-i update gateways --subresource status --as system:serviceaccount:trickster-gateway:trickster-gateway
    retry: true
  - run: |
      k patch gateway edge --type merge -p '{"spec": {"listeners": [{"name": "web", "port": 80, "protocol": "HTTP"}]}}'
  - run: kubectl trickster status -A
    expect: ['Missing RBAC permission: .* cannot update resource "gateways/status"']
    retry: true
  - run: kubectl replace -f "$STATE/role.yaml"
  - run: kubectl trickster status -A
    reject: [Missing RBAC]
    retry: true
    timeout: 90
