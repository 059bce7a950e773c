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
      - referencegrants
      - backendtlspolicies
    verbs:
      - list
      - watch
  - apiGroups:
      - gateway.networking.x-k8s.io
    resources:
      - xbackends
      - xbackendtrafficpolicies
      - xtelemetrypolicies
    verbs:
      - list
      - watch
  - apiGroups:
      - trickstercache.org
    resources:
      - trickstercachepolicies
      - trickstertrafficpolicies
      - tricksterfilters
      - addresspools
      - cachepurges
      - tricksterqueries
    verbs:
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - services
      - secrets
      - configmaps
      - namespaces
    verbs:
      - list
      - watch
  - apiGroups:
      - certificates.k8s.io
    resources:
      - clustertrustbundles
    verbs:
      - list
      - watch
  - apiGroups:
      - discovery.k8s.io
    resources:
      - endpointslices
    verbs:
      - list
      - watch
  - apiGroups:
      - networking.k8s.io
    resources:
      - ingresses
      - ingressclasses
    verbs:
      - list
      - watch
  - apiGroups:
      - apiextensions.k8s.io
    resources:
      - customresourcedefinitions
    resourceNames:
      - gateways.gateway.networking.k8s.io
      - listenersets.gateway.networking.k8s.io
      - httproutes.gateway.networking.k8s.io
      - grpcroutes.gateway.networking.k8s.io
      - tlsroutes.gateway.networking.k8s.io
      - tcproutes.gateway.networking.k8s.io
      - udproutes.gateway.networking.k8s.io
      - referencegrants.gateway.networking.k8s.io
      - backendtlspolicies.gateway.networking.k8s.io
      - xbackends.gateway.networking.x-k8s.io
      - trickstercachepolicies.trickstercache.org
      - trickstertrafficpolicies.trickstercache.org
      - tricksterfilters.trickstercache.org
      - addresspools.trickstercache.org
      - cachepurges.trickstercache.org
      - tricksterqueries.trickstercache.org
    verbs:
      - get
  - apiGroups:
      - gateway.envoyproxy.io
    resources:
      - securitypolicies
      - clienttrafficpolicies
      - backendtrafficpolicies
      - envoyextensionpolicies
    verbs:
      - list
      - watch
  - apiGroups:
      - security.istio.io
    resources:
      - authorizationpolicies
      - requestauthentications
    verbs:
      - list
      - watch
  - apiGroups:
      - kuadrant.io
    resources:
      - authpolicies
      - ratelimitpolicies
      - tokenratelimitpolicies
    verbs:
      - list
      - watch
  - apiGroups:
      - gateway.nginx.org
    resources:
      - clientsettingspolicies
      - ratelimitpolicies
      - snippetspolicies
    verbs:
      - list
      - watch
  - apiGroups:
      - gateway.kgateway.dev
    resources:
      - trafficpolicies
    verbs:
      - list
      - watch
  - apiGroups:
      - networking.gke.io
    resources:
      - gcpgatewaypolicies
      - gcpbackendpolicies
      - gcpauthzpolicies
    verbs:
      - list
      - watch
  - apiGroups:
      - cloud.google.com
    resources:
      - backendconfigs
    verbs:
      - list
      - watch
  - apiGroups:
      - configuration.konghq.com
    resources:
      - kongplugins
      - kongclusterplugins
    verbs:
      - list
      - watch
  - apiGroups:
      - application-networking.k8s.aws
    resources:
      - iamauthpolicies
    verbs:
      - list
      - watch
