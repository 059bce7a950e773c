apiVersion: cert-manager.io/v1
kind: ClusterIssuer
metadata: { name: gateway }
spec:
  acme:
    server: https://127.0.0.1:14000/dir
    skipTLSVerify: true
    privateKeySecretRef: { name: account-gateway }
    solvers:
      [{ http01: { gatewayHTTPRoute: { parentRefs: [{ kind: Gateway, namespace: infra, name: public }] } } }]
---
apiVersion: cert-manager.io/v1
kind: ClusterIssuer
metadata: { name: ingress }
spec:
  acme:
    server: https://127.0.0.1:14000/dir
    skipTLSVerify: true
    privateKeySecretRef: { name: account-ingress }
    solvers: [{ http01: { ingress: { ingressClassName: nginx } } }]
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: { name: nginx }
spec: { controller: k8s.io/ingress-nginx }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: public, namespace: infra }
spec:
  gatewayClassName: trickster
  allowedListeners: { namespaces: { from: All } }
  listeners:
    - { name: http, port: 80, protocol: HTTP, allowedRoutes: { namespaces: { from: All } } }
    - name: third
      port: 443
      protocol: HTTPS
      hostname: third.test
      allowedRoutes: { namespaces: { from: All } }
      tls: { certificateRefs: [{ namespace: certs, name: third }] }
    - name: mixed
      port: 443
      protocol: HTTPS
      hostname: mixed.test
      allowedRoutes: { namespaces: { from: All } }
      tls: { certificateRefs: [{ name: mixed }] }
---
apiVersion: gateway.networking.k8s.io/v1beta1
kind: ReferenceGrant
metadata: { name: gateways, namespace: certs }
spec:
  from: [{ group: gateway.networking.k8s.io, kind: Gateway, namespace: infra }]
  to: [{ group: '', kind: Secret }]
---
# Setup 1: the Certificate is in a third namespace.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: third }
spec:
  parentRefs: [{ namespace: infra, name: public }]
  hostnames: ['third.test']
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
---
# Setup 2: the team has a ListenerSet, and the Gateway's namespace redirects its host.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: exact, namespace: infra }
spec:
  parentRefs: [{ namespace: infra, name: public, sectionName: http }]
  hostnames: ['exact.test']
  rules: [{ filters: [{ type: RequestRedirect, requestRedirect: { scheme: https } }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata:
  name: exact
  annotations:
    { cert-manager.io/cluster-issuer: gateway, acme.cert-manager.io/http01-parentreffallback: 'true' }
spec:
  parentRef: { namespace: infra, name: public }
  listeners:
    - {
        name: https,
        port: 443,
        protocol: HTTPS,
        hostname: 'exact.test',
        tls: { mode: Terminate, certificateRefs: [{ name: exact }] },
      }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: exact }
spec:
  parentRefs: [{ kind: ListenerSet, name: exact }]
  hostnames: ['exact.test']
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
---
# Setup 3: the same with a wildcard redirect.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: wild, namespace: infra }
spec:
  parentRefs: [{ namespace: infra, name: public, sectionName: http }]
  hostnames: ['*.wild.test']
  rules: [{ filters: [{ type: RequestRedirect, requestRedirect: { scheme: https } }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata:
  name: wild
  annotations:
    { cert-manager.io/cluster-issuer: gateway, acme.cert-manager.io/http01-parentreffallback: 'true' }
spec:
  parentRef: { namespace: infra, name: public }
  listeners:
    - {
        name: https,
        port: 443,
        protocol: HTTPS,
        hostname: 'shop.wild.test',
        tls: { mode: Terminate, certificateRefs: [{ name: wild }] },
      }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: wild }
spec:
  parentRefs: [{ kind: ListenerSet, name: wild }]
  hostnames: ['shop.wild.test']
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
---
# Setup 4: the Ingress solver is in another namespace than the Ingress.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: legacy }
spec:
  ingressClassName: nginx
  rules:
    - host: legacy.test
      http:
        paths: [{ path: /, pathType: Prefix, backend: { service: { name: origin, port: { number: 80 } } } }]
---
# Setup 5: an Ingress solver for a Gateway's host.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: mixed }
spec:
  parentRefs: [{ namespace: infra, name: public }]
  hostnames: ['mixed.test']
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
---
# Hosts for which the other team requests certificates. One of them is served only over HTTPS.
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: { name: own }
spec:
  parentRef: { namespace: infra, name: public }
  listeners:
    - {
        name: https,
        port: 443,
        protocol: HTTPS,
        hostname: '*.own.test',
        tls: { mode: Terminate, certificateRefs: [{ name: own }] },
      }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: both }
spec:
  parentRefs: [{ kind: ListenerSet, name: own }, { namespace: infra, name: public, sectionName: http }]
  hostnames: ['both.own.test']
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: secure }
spec:
  parentRefs: [{ kind: ListenerSet, name: own }]
  hostnames: ['secure.own.test']
  rules: [{ backendRefs: [{ name: origin, port: 80 }] }]
