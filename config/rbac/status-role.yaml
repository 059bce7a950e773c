# Write permissions: statuses, Events, and the Services of Gateways (`spec.infrastructure`, `addressing: service`).
# overlays/read-only omits them. `get` is needed to retry a status update after a conflict.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: trickster-gateway-status
rules:
  - apiGroups: [gateway.networking.k8s.io]
    resources:
      - gatewayclasses
      - gateways
      - listenersets
      - httproutes
      - grpcroutes
      - tlsroutes
      - tcproutes
      - udproutes
      - backendtlspolicies
    verbs: [get]
  - apiGroups: [gateway.networking.k8s.io]
    resources:
      - gatewayclasses/status
      - gateways/status
      - listenersets/status
      - httproutes/status
      - grpcroutes/status
      - tlsroutes/status
      - tcproutes/status
      - udproutes/status
      - backendtlspolicies/status
    verbs: [update]
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xbackends, xbackendtrafficpolicies, xtelemetrypolicies]
    verbs: [get]
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xbackends/status, xbackendtrafficpolicies/status, xtelemetrypolicies/status]
    verbs: [update]
  - apiGroups: [trickstercache.org]
    resources: [trickstercachepolicies, trickstertrafficpolicies, tricksterfilters]
    verbs: [get]
  - apiGroups: [trickstercache.org]
    resources:
      [
        trickstercachepolicies/status,
        trickstertrafficpolicies/status,
        tricksterfilters/status,
        cachepurges/status,
      ]
    verbs: [update]
  # A CachePurge is deleted when its ttlSecondsAfterFinished expires.
  - apiGroups: [trickstercache.org]
    resources: [cachepurges]
    verbs: [get, delete]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses]
    verbs: [get]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses/status]
    verbs: [update]
  - apiGroups: ['']
    resources: [services]
    verbs: [create, patch]
  - apiGroups: ['']
    resources: [events]
    verbs: [create, get, patch]
  # Each replica patches its response into a TricksterQuery, and the leader deletes those that have expired.
  - apiGroups: [trickstercache.org]
    resources: [tricksterqueries/status]
    verbs: [patch]
  - apiGroups: [trickstercache.org]
    resources: [tricksterqueries]
    verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: trickster-gateway-status
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: trickster-gateway-status
subjects:
  - kind: ServiceAccount
    name: trickster-gateway
