commands:
  - run: |
      for host in third.test legacy.test mixed.test both.own.test; do request "http://any/" --host $host --at every --status 200; done
      request "https://any/" --host secure.own.test --at every --status 200
    retry: true
  - run: kubectl wait clusterissuer gateway ingress --for=condition=Ready --timeout=80s
    timeout: 90
  # Ownership follows creation times, which have a resolution of one second.
  - run: |
      [ "$(date +%s)" -gt "$(date -d "$(k get httproute secure -o jsonpath='{.metadata.creationTimestamp}')" +%s)" ]
    retry: true
