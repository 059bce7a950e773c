commands:
  - run: certificate tls shop "shop.$CASE.test"
  - run: k create secret generic users --from-literal=auth="alice:$(openssl passwd -apr1 secret)"
