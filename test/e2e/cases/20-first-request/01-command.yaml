# The way from an installed gateway to a first cached answer, as docs/getting-started/install.md says it.
commands:
  - run: kubectl apply -k "$REPOSITORY/config/samples"
  - run: kubectl -n shop rollout status deployment/shop --timeout=60s
    timeout: 70
  - run: kubectl -n shop wait --for=condition=Programmed gateway/shop --timeout=60s
    timeout: 70
  # One replica after the other learns of the endpoints.
  - run: request "http://any/first" --host shop.example.com --at every --status 200
    retry: true
    timeout: 30
  - run: |
      kubectl -n trickster-gateway port-forward service/trickster-gateway 8080:80 >/dev/null &
      trap "kill $!" EXIT
      ask() { curl -si --retry 20 --retry-connrefused --retry-delay 1 -H 'Host: shop.example.com' http://127.0.0.1:8080/cached/hello; }
      ask | grep 'status=kmiss'
      ask | grep 'status=hit'
    timeout: 60
  - run: kubectl -n shop describe httproute shop
    expect: ['Accepted']
  - run: kubectl delete -k "$REPOSITORY/config/samples"
    timeout: 120
