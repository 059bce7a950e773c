# The definition of a kind goes and comes back while the product runs; discovery is repeated every minute.
commands:
  - run: kubectl get crd grpcroutes.gateway.networking.k8s.io -o json | node -e '
      const crd = JSON.parse(require("fs").readFileSync(0, "utf8"));
      delete crd.status; crd.metadata = { name:crd.metadata.name, annotations:crd.metadata.annotations, labels:crd.metadata.labels };
      console.log(JSON.stringify(crd))' >${STATE}/e2e-crd.json
  - run: kubectl delete crd grpcroutes.gateway.networking.k8s.io --timeout=30s
  - run: sleep 65
    timeout: 70
  - run: request "http://$(address)/" --host shop.$CASE.test --status 200
  - run: kubectl -n trickster-gateway rollout status deployment/trickster-gateway --timeout=5s
  - run: kubectl create -f ${STATE}/e2e-crd.json
  # kubectl wait fails instead of waiting while a new CRD has no conditions yet.
  - run: kubectl wait --for=condition=Established crd/grpcroutes.gateway.networking.k8s.io
    retry: true
