# Made by `make chart`; change config/ and crds/ instead.
rules:
  - apiGroups:
      - gateway.networking.k8s.io
    resources:
      - gatewayclasses
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - gateway.networking.k8s.io
    resources:
      - gatewayclasses/status
    verbs:
      - update
  - apiGroups:
      - networking.k8s.io
    resources:
      - ingressclasses
    verbs:
      - list
      - watch
  - apiGroups:
      - trickstercache.org
    resources:
      - addresspools
    verbs:
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - namespaces
    verbs:
      - list
      - watch
  - apiGroups:
      - apiextensions.k8s.io
    resources:
      - customresourcedefinitions
    resourceNames:
      - backendtlspolicies.gateway.networking.k8s.io
      - trickstercachepolicies.trickstercache.org
      - trickstertrafficpolicies.trickstercache.org
      - tricksterfilters.trickstercache.org
      - addresspools.trickstercache.org
      - cachepurges.trickstercache.org
      - tricksterqueries.trickstercache.org
    verbs:
      - get
  - apiGroups:
      - ""
    resources:
      - events
    verbs:
      - create
      - get
      - patch
  - apiGroups:
      - configuration.konghq.com
    resources:
      - kongclusterplugins
    verbs:
      - list
      - watch
