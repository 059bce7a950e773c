# The ledger's routes: `flip` is of the revision red or blue, the others never change.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: both }
spec:
  gatewayClassName: trickster
  allowedListeners: { namespaces: { from: Same } }
  listeners:
    - { name: http, port: 80, protocol: HTTP, hostname: '*.${CASE}.test' }
    - name: https
      port: 443
      protocol: HTTPS
      hostname: '*.${CASE}.test'
      tls: { certificateRefs: [{ name: wild }] }
---
# Its listener comes and goes.
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: { name: passing }
spec:
  parentRef: { name: both }
  listeners: [{ name: passing, port: 8100, protocol: HTTP, hostname: 'passing.${CASE}.test' }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: red }
spec:
  replicas: 1
  selector: { matchLabels: { app: red } }
  template:
    metadata: { labels: { app: red } }
    spec:
      automountServiceAccountToken: false
      containers:
        - name: origin
          image: e2e-origin
          readinessProbe: { httpGet: { path: /ready, port: 8080 }, periodSeconds: 1 }
          # The pod serves until the gateway has seen that it terminates. On a busy machine, that takes seconds.
          lifecycle: { preStop: { sleep: { seconds: 8 } } }
---
apiVersion: v1
kind: Service
metadata: { name: red }
spec:
  selector: { app: red }
  ports: [{ port: 80, targetPort: 8080 }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: blue }
spec:
  replicas: 1
  selector: { matchLabels: { app: blue } }
  template:
    metadata: { labels: { app: blue } }
    spec:
      automountServiceAccountToken: false
      containers:
        - name: origin
          image: e2e-origin
          readinessProbe: { httpGet: { path: /ready, port: 8080 }, periodSeconds: 1 }
          lifecycle: { preStop: { sleep: { seconds: 8 } } }
---
apiVersion: v1
kind: Service
metadata: { name: blue }
spec:
  selector: { app: blue }
  ports: [{ port: 80, targetPort: 8080 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: flip }
spec:
  parentRefs: [{ name: both }]
  hostnames: ['flip.${CASE}.test']
  rules:
    - filters:
        - { type: RequestHeaderModifier, requestHeaderModifier: { set: [{ name: x-revision, value: red }] } }
        - {
            type: ResponseHeaderModifier,
            responseHeaderModifier:
              { set: [{ name: x-route, value: flip }, { name: x-revision, value: red }] },
          }
      backendRefs: [{ name: red, port: 80 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: r0 }
spec:
  parentRefs: [{ name: both }]
  hostnames: ['r0.${CASE}.test']
  rules:
    - filters:
        - { type: ResponseHeaderModifier, responseHeaderModifier: { set: [{ name: x-route, value: r0 }] } }
      backendRefs: [{ name: origin, port: 80 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: r1 }
spec:
  parentRefs: [{ name: both }]
  hostnames: ['r1.${CASE}.test']
  rules:
    - filters:
        - { type: ResponseHeaderModifier, responseHeaderModifier: { set: [{ name: x-route, value: r1 }] } }
      backendRefs: [{ name: origin, port: 80 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: r2 }
spec:
  parentRefs: [{ name: both }]
  hostnames: ['r2.${CASE}.test']
  rules:
    - filters:
        - { type: ResponseHeaderModifier, responseHeaderModifier: { set: [{ name: x-route, value: r2 }] } }
      backendRefs: [{ name: origin, port: 80 }]
