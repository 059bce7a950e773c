# Roles for the teams that use the gateway. Kubernetes adds them to the built-in roles view, edit and admin.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: trickster-gateway-view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: 'true'
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
# TricksterQueries are left out, because their status holds request data.
rules:
  - apiGroups: [gateway.networking.k8s.io]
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
    verbs: [get, list, watch]
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xbackends, xbackendtrafficpolicies, xtelemetrypolicies]
    verbs: [get, list, watch]
  - apiGroups: [trickstercache.org]
    resources: [trickstercachepolicies, trickstertrafficpolicies, tricksterfilters, cachepurges]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: trickster-gateway-edit
  labels:
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
# A Gateway can create a load balancer, and an XBackend reaches hosts outside the cluster, so no role here writes them.
rules:
  - apiGroups: [gateway.networking.k8s.io]
    resources: [listenersets, httproutes, grpcroutes, tlsroutes, tcproutes, udproutes, backendtlspolicies]
    verbs: [create, update, patch, delete, deletecollection]
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xbackendtrafficpolicies]
    verbs: [create, update, patch, delete, deletecollection]
  - apiGroups: [trickstercache.org]
    resources: [trickstercachepolicies, trickstertrafficpolicies, cachepurges]
    verbs: [create, update, patch, delete, deletecollection]
  - apiGroups: [trickstercache.org]
    resources: [tricksterqueries]
    verbs: [get, list, watch, create, delete, deletecollection]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: trickster-gateway-admin
  labels:
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
# A ReferenceGrant opens the namespace to another, and a TricksterFilter runs code in the shared gateway.
rules:
  - apiGroups: [gateway.networking.k8s.io]
    resources: [referencegrants]
    verbs: [create, update, patch, delete, deletecollection]
  - apiGroups: [trickstercache.org]
    resources: [tricksterfilters]
    verbs: [create, update, patch, delete, deletecollection]
