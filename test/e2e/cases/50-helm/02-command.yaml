commands:
  # A new release with every narrowing value becomes ready, although it does not watch its own namespace.
  # Class parameters would be in that namespace, so it has none.
  - run: |
      . "$REPOSITORY/test/e2e/cases/50-helm/release.sh"
      kubectl create namespace helm-shop
      kubectl create namespace helm-blog
      h4 install --skip-crds --set replicas=1 --set confineServiceWrites=true --set config.mgmt.shutdown_delay=0s \
        --set 'watchNamespaces={helm-shop,helm-blog}' --set 'secretNamespaces={helm-shop,helm-blog}' \
        --set gatewayClass.parameters=null
      k rollout status deployment/edge-trickster-gateway --timeout=150s
    timeout: 240
  # A pod that still watched the Secrets of the removed namespace would hold back the objects of that namespace.
  - run: |
      . "$REPOSITORY/test/e2e/cases/50-helm/release.sh"
      h4 upgrade --set 'secretNamespaces={helm-shop}'
      [ "$(k get deployment edge-trickster-gateway -o jsonpath="{.metadata.generation}")" = 2 ]
      k rollout status deployment/edge-trickster-gateway --timeout=150s
      kubectl -n helm-blog create service clusterip app --tcp=443
      kubectl -n helm-blog create ingress app --class=helm --rule='blog.helm.test/*=app:443'
      kubectl -n helm-blog apply -f - <<YAML
      apiVersion: gateway.networking.k8s.io/v1
      kind: BackendTLSPolicy
      metadata: { name: app }
      spec:
        targetRefs: [{ group: '', kind: Service, name: app }]
        validation: { hostname: app.helm.test, wellKnownCACertificates: System }
      YAML
    timeout: 240
  # The API server accepts the status of a policy that only an Ingress uses.
  - run: kubectl -n helm-blog get backendtlspolicy app -o jsonpath='{..ancestorRef.kind} {..ancestorRef.name}'
    expect: [IngressClass helm]
    retry: true
  - run: |
      . "$REPOSITORY/test/e2e/cases/50-helm/release.sh"
      h4 uninstall --wait
      kubectl delete namespace helm-shop helm-blog
    timeout: 180
