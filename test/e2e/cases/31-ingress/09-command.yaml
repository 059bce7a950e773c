commands:
  - run: request "http://any/" --host moved.test --at every --status 200
    retry: true
    timeout: 30
  - run: kubectl get ingress moved --namespace "$NAMESPACE-old"
  - run: |
      kubectl patch pod held --namespace "$NAMESPACE-old" --type merge --patch '{"metadata":{"finalizers":null}}'
      kubectl wait --for=delete "namespace/$NAMESPACE-old" --timeout=60s
    timeout: 90
