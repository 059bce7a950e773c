# Policies on a Service that only an Ingress uses have the IngressClass as their ancestor.
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: { name: edge }
spec: { controller: trickstercache.org/gateway-controller }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: site, namespace: shop }
spec:
  ingressClassName: edge
  defaultBackend: { service: { name: app, port: { number: 443 } } }
---
apiVersion: v1
kind: Service
metadata: { name: app, namespace: shop }
spec: { ports: [{ port: 443 }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: { name: app, namespace: shop }
spec:
  targetRefs: [{ group: '', kind: Service, name: app }]
  validation: { hostname: app.example.com, wellKnownCACertificates: System }
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackendTrafficPolicy
metadata: { name: app, namespace: shop }
spec:
  targetRefs: [{ group: '', kind: Service, name: app }]
  retryConstraint: { budget: { percent: 10 } }
