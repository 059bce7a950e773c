# install.yaml and config/default are the same installation: applying one over the other replaces no pod.
commands:
  - run: kubectl apply -k "$REPOSITORY/config/default"
    reject: [created]
  - run: kubectl -n trickster-gateway get deployment trickster-gateway -o jsonpath='{.metadata.generation}' | grep -x 1
