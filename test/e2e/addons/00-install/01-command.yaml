# The default installation, which also serves the classes of ingress-nginx.
commands:
  - run: kubectl apply --server-side -f "$REPOSITORY/build/addons/crds"
  - run: |
      kubectl kustomize "$REPOSITORY/config/default" |
        sed 's|^    mgmt:$|      ingress: { controllers: [k8s.io/ingress-nginx] }\n&|' | kubectl apply -f -
  - run: rolled-out
    timeout: 160
