commands:
  - run: kubectl -n trickster-gateway get configmap trickster-gateway-hostnames -o yaml
    expect: ['\d+ ${NAMESPACE} shop\.owned\.example 80']
    retry: true
  # An older object that gains the hostname does not take it.
  - run: |
      kubectl -n a-${NAMESPACE} patch ingress blog --type json \
        -p '[{"op": "replace", "path": "/spec/rules/0/host", "value": "shop.owned.example"}]'
  - run: kubectl -n a-${NAMESPACE} get events
    expect: ['belongs to routes in namespace ${NAMESPACE}']
    retry: true
  - run: request "http://any/" --host shop.owned.example --at every --status 200
    retry: true
  # An Ingress that moves to another class loses the address.
  - run: k get ingress shop -o jsonpath='{.status.loadBalancer}'
    expect: ['"ip"']
    retry: true
  - run: |
      k patch ingress shop --type merge -p '{"spec": {"ingressClassName": "other"}}'
  - run: k get ingress shop -o jsonpath='{.status.loadBalancer}'
    reject: ['"ip"']
    retry: true
  - run: kubectl delete namespace a-${NAMESPACE} --wait=false
