# Hosts, path types, ports by name, default backends, TLS, what is no Service, and whose Ingresses are served.
kind: IngressClass
metadata: {name: trickster, annotations: {ingressclass.kubernetes.io/is-default-class: 'true'}}
spec: {controller: trickstercache.org/gateway-controller}
---
kind: IngressClass
metadata: {name: other}
spec: {controller: example.com/other}
---
kind: Service
metadata: {name: web, namespace: shop}
spec: {ports: [{name: http, port: 80}, {name: admin, port: 8080}]}
---
kind: Secret
metadata: {name: shop-cert, namespace: shop}
type: kubernetes.io/tls
stringData: {tls.crt: CERT names=shop.test pair=1, tls.key: KEY pair=1}
---
kind: Ingress
metadata: {name: web, namespace: shop}
spec:
  tls: [{hosts: [shop.test], secretName: shop-cert}, {hosts: ['*.shop.test'], secretName: gone}]
  rules:
    - host: shop.test
      http:
        paths:
          - {path: /exact, pathType: Exact, backend: {service: {name: web, port: {number: 80}}}}
          - {path: /admin/, pathType: Prefix, backend: {service: {name: web, port: {name: admin}}}}
          - {path: /left, pathType: ImplementationSpecific, backend: {service: {name: web, port: {name: http}}}}
    - host: '*.shop.test'
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: missing, port: {number: 80}}}}]}
    - host: bucket.test
      http: {paths: [{path: /, pathType: Prefix, backend: {resource: {apiGroup: k8s.example.com, kind: Bucket, name: icons}}}]}
---
kind: Ingress
metadata: {name: fallback, namespace: shop}
spec: {ingressClassName: trickster, defaultBackend: {service: {name: web, port: {number: 80}}}}
---
kind: Ingress
metadata: {name: of-another, namespace: shop}
spec: {ingressClassName: other, defaultBackend: {service: {name: web, port: {number: 80}}}}
---
# The host is that of an Ingress of another namespace.
kind: Ingress
metadata: {name: thief, namespace: z}
spec:
  ingressClassName: trickster
  rules: [{host: shop.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]
