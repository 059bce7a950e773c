# The CRDs, roles and program of the previous release.
commands:
  - run: >-
      kubectl kustomize "$REPOSITORY/build/previous-release/config/default"
      | sed 's/image: trickster-gateway:/image: trickster-gateway-previous:/' | kubectl apply -f -
  - run: rolled-out
    timeout: 160
