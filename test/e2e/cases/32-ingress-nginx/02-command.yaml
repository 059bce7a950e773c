commands:
  - run: request "http://any/outside" --host ours.in.$CASE.test --at every --status 200 --body '"/outside"'
    retry: true
    timeout: 30
  - run: request "http://any/outside" --host theirs.in.$CASE.test --at every --status 404
  - run: k get ingress theirs -o jsonpath='{.status.loadBalancer}'
    expect: ['^(\{\})?$']
  - run: '! trickster-gateway migrate --check'
    expect:
      ['configuration is from ConfigMap trickster-gateway/', 'the ConfigMap of ingress-nginx is unknown']
  - run: trickster-gateway migrate --check --nginx-configmap none
    expect: ['behave as before']
  # The former controller's Service is named nowhere, and keeps the class from starting.
  - run: |
      kubectl annotate ingressclass "$(k get ingress theirs -o jsonpath='{.spec.ingressClassName}')" meta.helm.sh/release-namespace=$NAMESPACE
      k apply -f - <<YAML
      apiVersion: v1
      kind: Service
      metadata: { name: old-controller, labels: { app.kubernetes.io/name: ingress-nginx } }
      spec: { type: LoadBalancer, loadBalancerSourceRanges: [10.0.0.0/8], ports: [{ port: 80 }] }
      YAML
  - run: |
      configure "  ingress: { controllers: [k8s.io/ingress-nginx] }"
    timeout: 140
  - run: request http://any/outside --host theirs.in.$CASE.test --at every --status 503
    retry: true
    timeout: 60
  - run: k delete service old-controller
  - run: request "http://any/outside" --host theirs.in.$CASE.test --at every --status 200 --body '"/inside"'
    retry: true
    timeout: 60
  # Annotations of ingress-nginx are for Ingresses of its classes.
  - run: request "http://any/outside" --host ours.in.$CASE.test --at every --status 200 --body '"/outside"'
  # Once the class is served, the former controller's objects only cause a warning. The ConfigMap is large.
  - run: |
      k apply -f - <<YAML
      apiVersion: v1
      kind: Service
      metadata: { name: old-controller, labels: { app.kubernetes.io/name: ingress-nginx } }
      spec: { type: NodePort, ports: [{ port: 80 }] }
      YAML
      k create configmap ingress-nginx-controller --from-literal whitelist-source-range=192.0.2.0/24 --from-literal "log-format-upstream=$(seq -s ' ' 1000)"
  - run: k describe ingress theirs
    expect: ['the gateway does not read this ConfigMap']
    retry: true
    timeout: 30
  - run: request http://any/outside --host theirs.in.$CASE.test --at every --status 200
  - run: kubectl -n trickster-gateway rollout restart deployment/trickster-gateway && rolled-out
    timeout: 200
  - run: request http://any/outside --host theirs.in.$CASE.test --at every --status 200
  - run: k delete service/old-controller configmap/ingress-nginx-controller
