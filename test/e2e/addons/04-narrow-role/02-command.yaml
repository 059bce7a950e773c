commands:
  # The Gateways of earlier cases would lose their certificates, which pauses the rollout.
  - run: kubectl delete gateways -A --field-selector metadata.namespace!=$NAMESPACE
  - run: |
      kubectl create namespace shop
      certificate site first site.$CASE.test shop
  - run: request http://any/members --host site.$CASE.test --at every --status 401
    retry: true
  - run: |
      new-folder
      printed docs/guides/narrow-role.md 'Read Secrets only in some namespaces' yaml | add-lines
      ! eval "$(printed docs/guides/narrow-role.md 'Read Secrets only in some namespaces')"
    expect: ['Secret \S+/users .*kubernetes.secret_namespaces']
  - run: |
      printed docs/guides/narrow-role.md 'Read Secrets only in some namespaces' yaml 2 | add-lines
      printed docs/guides/narrow-role.md 'Read Secrets only in some namespaces' yaml 3 | add-lines
      eval "$(printed docs/getting-started/install.md 'Apply a change')"
      rolled-out
    timeout: 200
  - run: |
      can() { kubectl auth can-i "$@" --as system:serviceaccount:trickster-gateway:trickster-gateway || true; }
      echo $(can list secrets -n $NAMESPACE; can list secrets -n shop; can patch services -n shop; can patch services -n trickster-gateway)
    expect: ['no yes no yes']
  - run: |
      request http://any/ --host site.$CASE.test --at every --status 200
      request http://any/members --host site.$CASE.test --at every --status 500
      k get trickstertrafficpolicy members -o jsonpath='{..message}'
    expect: [kubernetes.secret_namespaces]
    reject: [does not exist]
    retry: true
  # A Gateway still gets a Service of its own, and follows its certificate.
  - run: |
      kubectl -n shop apply -f - <<YAML
      apiVersion: gateway.networking.k8s.io/v1
      kind: Gateway
      metadata: { name: secure }
      spec:
        gatewayClassName: trickster-dedicated
        listeners:
          - { name: https, port: 443, protocol: HTTPS, tls: { certificateRefs: [{ name: site }] }, allowedRoutes: { namespaces: { from: All } } }
      YAML
      kubectl -n shop wait --for=condition=Programmed gateway/secure --timeout=90s
      certificate site second site.$CASE.test shop
    timeout: 120
  - run: |
      at=$(kubectl -n shop get gateway secure -o jsonpath='{.status.addresses[0].value}')
      request "https://$at/" --host site.$CASE.test --status 200 --subject second
    retry: true
  - run: kubectl trickster status -A
    expect: [kubernetes.secret_namespaces]
    reject: [Missing RBAC]
    retry: true
  # A listed namespace without its binding holds back only itself, also in new pods.
  - run: |
      kubectl -n shop delete gateway secure
      kubectl -n shop delete rolebinding trickster-gateway-secrets
      kubectl -n trickster-gateway delete pods -l app.kubernetes.io/name=trickster-gateway
      rolled-out
      k patch httproute site --type merge -p '{"spec": {"parentRefs": [{"name": "edge"}]}}'
    timeout: 200
  - run: |
      request http://any/ --host site.$CASE.test --at every --status 200
      kubectl trickster status -A
    expect: ['cannot list resource "secrets" .* "shop"']
    retry: true
  - run: kubectl delete namespace shop --wait=false
