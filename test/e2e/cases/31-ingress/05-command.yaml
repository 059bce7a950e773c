commands:
  - run: |
      kubectl create namespace "$NAMESPACE-old"
      kubectl wait --for=create serviceaccount/default --namespace "$NAMESPACE-old" --timeout=30s
