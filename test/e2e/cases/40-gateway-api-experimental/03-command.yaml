commands:
  - run: |
      curl -si -H "Host: internal.$CASE.example" "http://$(address internal)/"
    expect: ['200 OK', 'set-cookie: basket=']
    retry: true
    timeout: 30
  # The public address does not lead to the internal Gateway.
  - run: request "http://$(address edge)/" --host internal.$CASE.example --status 404
  # The Service that lists the pods is deleted with its XBackend.
  - run: k get services -o name
    expect: ['xbackend-']
  - run: k delete xbackend pods && k delete gateway internal
  - run: k get services -o name
    reject: ['xbackend-']
    retry: true
    timeout: 45
  # A ClusterTrustBundle is the CA of a backend until it is deleted.
  - run: |
      kubectl create -f - <<END
      apiVersion: certificates.k8s.io/v1
      kind: ClusterTrustBundle
      metadata: { name: e2e-authority }
      spec:
        trustBundle: |
      $(k get configmap kube-root-ca.crt -o jsonpath='{.data.ca\.crt}' | sed 's/^/    /')
      ---
      apiVersion: gateway.networking.k8s.io/v1
      kind: BackendTLSPolicy
      metadata: { name: origin }
      spec:
        targetRefs: [{ group: '', kind: Service, name: origin }]
        validation:
          hostname: origin.$CASE.test
          caCertificateRefs: [{ group: certificates.k8s.io, kind: ClusterTrustBundle, name: e2e-authority }]
      ---
      apiVersion: gateway.networking.k8s.io/v1
      kind: HTTPRoute
      metadata: { name: secure }
      spec:
        parentRefs: [{ name: edge }]
        rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
      END
  - run: k get backendtlspolicy origin -o jsonpath='{.status.ancestors[0].conditions[*].reason}'
    expect: ['^Accepted ResolvedRefs']
    retry: true
    timeout: 15
  - run: kubectl delete clustertrustbundle e2e-authority
  - run: k get backendtlspolicy origin -o jsonpath='{.status.ancestors[0].conditions[*].reason}'
    expect: ['^NoValidCACertificate InvalidCACertificateRef']
    retry: true
    timeout: 15
