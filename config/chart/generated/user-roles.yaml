# Made by `make chart`; change config/ and crds/ instead.
view:
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: 'true'
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
  rules:
    - apiGroups: [ gateway.networking.k8s.io ]
      resources:
        - gateways
        - listenersets
        - httproutes
        - grpcroutes
        - tlsroutes
        - tcproutes
        - udproutes
        - referencegrants
        - backendtlspolicies
      verbs: [ get, list, watch ]
    - apiGroups: [ gateway.networking.x-k8s.io ]
      resources: [ xbackends, xbackendtrafficpolicies, xtelemetrypolicies ]
      verbs: [ get, list, watch ]
    - apiGroups: [ trickstercache.org ]
      resources:
        [
          trickstercachepolicies,
          trickstertrafficpolicies,
          tricksterfilters,
          cachepurges
        ]
      verbs: [ get, list, watch ]
edit:
  labels:
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
  rules:
    - apiGroups: [ gateway.networking.k8s.io ]
      resources:
        [
          listenersets,
          httproutes,
          grpcroutes,
          tlsroutes,
          tcproutes,
          udproutes,
          backendtlspolicies
        ]
      verbs: [ create, update, patch, delete, deletecollection ]
    - apiGroups: [ gateway.networking.x-k8s.io ]
      resources: [ xbackendtrafficpolicies ]
      verbs: [ create, update, patch, delete, deletecollection ]
    - apiGroups: [ trickstercache.org ]
      resources: [ trickstercachepolicies, trickstertrafficpolicies, cachepurges ]
      verbs: [ create, update, patch, delete, deletecollection ]
    - apiGroups: [ trickstercache.org ]
      resources: [ tricksterqueries ]
      verbs: [ get, list, watch, create, delete, deletecollection ]
admin:
  labels:
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
  rules:
    - apiGroups: [ gateway.networking.k8s.io ]
      resources: [ referencegrants ]
      verbs: [ create, update, patch, delete, deletecollection ]
    - apiGroups: [ trickstercache.org ]
      resources: [ tricksterfilters ]
      verbs: [ create, update, patch, delete, deletecollection ]
