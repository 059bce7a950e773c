# `shop` is the listed namespace. The Secrets of the case's own namespace become unreadable.
apiVersion: v1
kind: Secret
metadata: { name: users }
stringData: { ann: '{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=' }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: site }
spec:
  parentRefs: [{ name: edge }, { name: secure, namespace: shop }]
  hostnames: ['site.${CASE}.test']
  rules:
    - backendRefs: [{ name: origin, port: 80 }]
    - name: members
      matches: [{ path: { value: /members } }]
      backendRefs: [{ name: origin, port: 80 }]
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: members }
spec:
  targetRefs: [{ kind: HTTPRoute, name: site, sectionName: members }]
  authentication: { basic: { usersFrom: { name: users } } }
