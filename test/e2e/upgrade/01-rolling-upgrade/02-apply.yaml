apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: secure }
spec:
  gatewayClassName: trickster
  listeners: [{ name: https, port: 443, protocol: HTTPS, tls: { certificateRefs: [{ name: tls }] } }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: shop }
spec:
  parentRefs: [{ name: edge }, { name: secure }]
  hostnames: ['shop.${CASE}.test']
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterCachePolicy
metadata: { name: shop }
spec:
  targetRefs: [{ kind: HTTPRoute, name: shop }]
  handler: proxycache
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: members }
spec:
  ingressClassName: trickster
  rules:
    - host: members.test
      http:
        paths: [{ path: /, pathType: Prefix, backend: { service: { name: origin, port: { number: 80 } } } }]
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: members }
spec:
  targetRefs: [{ kind: Ingress, name: members }]
  authentication: { basic: { usersFrom: { name: users } } }
---
# Only the leader creates the Service of this Gateway.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: in-cluster }
spec:
  gatewayClassName: trickster
  addresses: [{ routability: Cluster }]
  listeners: [{ name: http, port: 80, protocol: HTTP }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: api }
spec:
  parentRefs: [{ name: in-cluster }]
  hostnames: [api.test]
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
---
# No release may serve this Gateway on the shared address, and it must not hold up the rollout.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: refused }
spec:
  gatewayClassName: trickster
  infrastructure: { annotations: { service.beta.kubernetes.io/aws-load-balancer-scheme: internal } }
  listeners: [{ name: http, port: 80, protocol: HTTP }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: internal }
spec:
  gatewayClassName: trickster-dedicated
  infrastructure: { annotations: { service.beta.kubernetes.io/aws-load-balancer-scheme: internal } }
  listeners: [{ name: http, port: 80, protocol: HTTP }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: admin }
spec:
  parentRefs: [{ name: internal }, { name: refused }]
  hostnames: [admin.test]
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
