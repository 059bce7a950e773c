# Annotations of ingress-nginx: honoured on classes of its controller alone; a guard that cannot be read closes its paths.
kind: IngressClass
metadata: {name: nginx}
spec: {controller: k8s.io/ingress-nginx}
---
kind: IngressClass
metadata: {name: trickster}
spec: {controller: trickstercache.org/gateway-controller}
---
kind: Service
metadata: {name: web, namespace: shop}
spec: {ports: [{name: http, port: 80}]}
---
kind: Secret
metadata: {name: shop-cert, namespace: shop}
type: kubernetes.io/tls
stringData: {tls.crt: CERT names=shop.test pair=1, tls.key: KEY pair=1}
---
kind: Ingress
metadata:
  name: web
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/whitelist-source-range: 10.0.0.0/8,192.0.2.7
    nginx.ingress.kubernetes.io/denylist-source-range: 10.6.6.0/24
spec:
  ingressClassName: nginx
  tls: [{hosts: [shop.test], secretName: shop-cert}]
  rules: [{host: shop.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]
---
kind: Ingress
metadata:
  name: closed
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/whitelist-source-range: 10.0.0.0/33
    nginx.ingress.kubernetes.io/no-such-thing: 'true'
    nginx.ingress.kubernetes.io/enable-modsecurity: 'true'
    nginx.ingress.kubernetes.io/modsecurity-snippet: Include /etc/own.conf
spec:
  ingressClassName: nginx
  rules: [{host: closed.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]
---
kind: Ingress
metadata:
  name: not-of-nginx
  namespace: shop
  annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: 10.0.0.0/8}
spec:
  ingressClassName: trickster
  rules: [{host: open.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]
---
kind: Ingress
metadata:
  name: rewritten
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/rewrite-target: /$1
    nginx.ingress.kubernetes.io/app-root: /api/start
spec:
  ingressClassName: nginx
  rules: [{host: rewritten.test, http: {paths: [{path: /api/(.*), pathType: ImplementationSpecific, backend: {service: {name: web, port: {number: 80}}}}]}}]
