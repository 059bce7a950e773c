# Made by `make chart`; change config/ and crds/ instead.
rules:
  - apiGroups:
      - gateway.networking.k8s.io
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
    verbs:
      - get
  - apiGroups:
      - gateway.networking.k8s.io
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
    verbs:
      - update
  - apiGroups:
      - gateway.networking.x-k8s.io
    resources:
      - xbackends
      - xbackendtrafficpolicies
      - xtelemetrypolicies
    verbs:
      - get
  - apiGroups:
      - gateway.networking.x-k8s.io
    resources:
      - xbackends/status
      - xbackendtrafficpolicies/status
      - xtelemetrypolicies/status
    verbs:
      - update
  - apiGroups:
      - trickstercache.org
    resources:
      - trickstercachepolicies
      - trickstertrafficpolicies
      - tricksterfilters
    verbs:
      - get
  - apiGroups:
      - trickstercache.org
    resources:
      - trickstercachepolicies/status
      - trickstertrafficpolicies/status
      - tricksterfilters/status
      - cachepurges/status
    verbs:
      - update
  - apiGroups:
      - trickstercache.org
    resources:
      - cachepurges
    verbs:
      - get
      - delete
  - apiGroups:
      - networking.k8s.io
    resources:
      - ingresses
    verbs:
      - get
  - apiGroups:
      - networking.k8s.io
    resources:
      - ingresses/status
    verbs:
      - update
  - apiGroups:
      - ""
    resources:
      - services
    verbs:
      - create
      - patch
  - apiGroups:
      - ""
    resources:
      - events
    verbs:
      - create
      - get
      - patch
  - apiGroups:
      - trickstercache.org
    resources:
      - tricksterqueries/status
    verbs:
      - patch
  - apiGroups:
      - trickstercache.org
    resources:
      - tricksterqueries
    verbs:
      - delete
