commands:
  - run: request "http://any/outside" --host ours.in.$CASE.test --at every --status 200 --body '"/outside"'
    retry: true
    timeout: 30
  - run: request "http://any/outside" --host theirs.in.$CASE.test --at every --status 404
  - run: k get ingress theirs -o jsonpath='{.status.loadBalancer}'
    expect: ['^(\{\})?$']
  - run: '"$REPOSITORY/node_modules/.bin/node" "$REPOSITORY/dist/src/main.js" migrate --check'
    expect: ['behave as before']
  - run: |
      configure "  ingress: { controllers: [k8s.io/ingress-nginx] }"
    timeout: 140
  - run: request "http://any/outside" --host theirs.in.$CASE.test --at every --status 200 --body '"/inside"'
    retry: true
    timeout: 60
  # Annotations of ingress-nginx are for Ingresses of its classes.
  - run: request "http://any/outside" --host ours.in.$CASE.test --at every --status 200 --body '"/outside"'
