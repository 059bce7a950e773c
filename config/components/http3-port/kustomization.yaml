# Exposes 443/UDP for HTTP/3. Add and remove this component only with `kubectl apply --server-side` (docs/guides/http3.md).
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: Service, name: trickster-gateway }
    patch: |
      - op: add
        path: /spec/ports/-
        value: { name: http3, port: 443, targetPort: 443, protocol: UDP }
