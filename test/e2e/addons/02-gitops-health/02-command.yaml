commands:
  - run: . ./health.sh; health_of trickstertrafficpolicy/broken
    expect: ['Flux: Failed \([^\n]*users', 'Argo CD: Degraded \([^\n]*users']
    retry: true
  - run: . ./health.sh; health_of cachepurge/refused
    expect: ['Flux: Failed \([^\n]*elsewhere\.test', 'Argo CD: Degraded \([^\n]*elsewhere\.test']
    retry: true
  - run: . ./health.sh; health_of trickstercachepolicy/valid
    expect: ['Flux: Current', 'Argo CD: Healthy']
    retry: true
  - run: . ./health.sh; health_of cachepurge/valid
    expect: ['Flux: Current', 'Argo CD: Healthy']
    retry: true
  - run: . ./health.sh; health_of trickstercachepolicy/unmatched
    expect: ['Flux: Current', 'Argo CD: Healthy']
  # Before the gateway has written a status, Argo CD calls an object neither healthy nor failed.
  - run: . ./health.sh; health_of_copy cachepurge/valid
    expect: ['Argo CD: Progressing']
  - run: . ./health.sh; health_of_copy trickstercachepolicy/valid
    expect: ['Argo CD: Progressing']
  # Both wait for a change that the gateway has not checked yet.
  - run: |
      . ./health.sh
      k patch trickstercachepolicy valid --type merge -p '{"spec": {"handler": "proxy"}}' --dry-run=server -o json | health
    expect: ['Flux: InProgress', 'Argo CD: Progressing']
  # A failure that belongs to the previous generation must not fail the change that corrects it.
  - run: . ./health.sh; health_of tricksterfilter/broken
    expect: ['Flux: Failed', 'Argo CD: Degraded']
    retry: true
  - run: |
      . ./health.sh
      k patch tricksterfilter broken --type merge -p '{"spec": {"source": "const limit = 1;"}}' --dry-run=server -o json | health
    expect: ['Flux: InProgress', 'Argo CD: Progressing']
  - run: k create secret generic users --from-literal=auth="alice:$(openssl passwd -apr1 secret)"
  - run: . ./health.sh; health_of trickstertrafficpolicy/broken
    expect: ['Flux: Current', 'Argo CD: Healthy']
    retry: true
  # One listener without its certificate degrades a ListenerSet.
  - run: . ./health.sh; health_of listenerset/team
    expect: ['Argo CD: Degraded']
    retry: true
  - run: |
      . ./health.sh
      k patch listenerset team --type json -p '[{"op": "remove", "path": "/spec/listeners/1"}]' --dry-run=server -o json | health
    expect: ['Argo CD: Progressing']
  - run: |
      k patch listenerset team --type json -p '[{"op": "remove", "path": "/spec/listeners/1"}]'
  - run: . ./health.sh; health_of listenerset/team
    expect: ['Argo CD: Healthy']
    retry: true
