commands:
  - run: request "http://any/" --host moved.test --at every --status 500
    retry: true
    timeout: 30
  - run: kubectl delete namespace "$NAMESPACE-old" --wait=false
