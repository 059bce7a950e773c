commands:
  # Who writes a status of Kubernetes' own kinds can lose what else is in the object.
  - run: k get ingress theirs -o jsonpath='{.metadata.annotations}'
    expect: ['rewrite-target']
  - run: kubectl delete ingressclass nginx
  - run: configure
    timeout: 140
