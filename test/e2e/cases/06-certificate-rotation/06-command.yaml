commands:
  - run: request "https://$(address secure)/" --host shop.$CASE.test --status 200 --subject second
  - run: k describe gateway secure
    expect: ['Events:.*Warning.*wild']
    retry: true
    timeout: 15
  - run: k get gateway secure -o jsonpath='{.status.listeners[0].conditions[?(@.type=="Programmed")].message}'
    expect: ['last valid certificate \(serial [0-9A-F]+, valid until .*, in use since 20']
  # A new pod does not have it, so a rollout pauses while the old pods can serve what it cannot.
  - run: kubectl -n trickster-gateway rollout restart deployment/trickster-gateway
  - run: |
      started=$(kubectl -n trickster-gateway get pods -l app.kubernetes.io/name=trickster-gateway \
        -o jsonpath='{.items[*].status.containerStatuses[0].started}')
      [ "$started" = 'true true true' ]
    retry: true
    timeout: 60
  - run: |
      sleep 15
      pods=$(kubectl -n trickster-gateway get deployment trickster-gateway \
        -o jsonpath='{.status.replicas} {.status.updatedReplicas} {.status.readyReplicas}')
      [ "$pods" = '3 1 2' ]
    timeout: 40
  - run: request "https://$(address secure)/" --host shop.$CASE.test --status 200 --subject second
  - run: k delete secret wild && sleep 2
  - run: request "https://$(address secure)/" --host shop.$CASE.test --status 200 --subject second
  - run: certificate wild third "*.$CASE.test"
  - run: request "https://$(address secure)/" --host shop.$CASE.test --status 200 --subject third
    retry: true
    timeout: 10
  # An old pod leads until its shutdown delay has ended, and later cases use the leader.
  - run: rolled-out
    timeout: 180
  - run: '[ $(replicas | wc -l) = 2 ]'
    retry: true
    timeout: 30
