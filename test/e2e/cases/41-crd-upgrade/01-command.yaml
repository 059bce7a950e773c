# Begins with the CRDs of the previous release of the Gateway API.
commands:
  - run: gateway-crds previous
  - run: kubectl get crd httproutes.gateway.networking.k8s.io -o jsonpath='{.metadata.annotations}'
    expect: ['bundle-version":"v1\.6\.']
  # For a few seconds, open watches still use the replaced schema, which prunes sessionName.
  - run: sleep 8
