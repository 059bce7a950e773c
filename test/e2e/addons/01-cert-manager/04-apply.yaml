apiVersion: cert-manager.io/v1
kind: Certificate
metadata: { name: third, namespace: certs }
spec:
  secretName: third
  dnsNames: [third.test]
  issuerRef: { kind: ClusterIssuer, name: gateway }
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: { name: legacy, namespace: certs }
spec:
  secretName: legacy
  dnsNames: [legacy.test]
  issuerRef: { kind: ClusterIssuer, name: ingress }
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: { name: mixed, namespace: infra }
spec:
  secretName: mixed
  dnsNames: [mixed.test]
  issuerRef: { kind: ClusterIssuer, name: ingress }
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: { name: both, namespace: other }
spec:
  secretName: both
  dnsNames: [both.own.test]
  issuerRef: { kind: ClusterIssuer, name: gateway }
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: { name: secure, namespace: other }
spec:
  secretName: secure
  dnsNames: [secure.own.test]
  issuerRef: { kind: ClusterIssuer, name: gateway }
