# Nine of ten requests for / go to the first service, one to the second.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: shop
  namespace: default
spec:
  parentRefs:
    - name: demo
  rules:
    - name: cached
      matches:
        - path: { type: PathPrefix, value: /cached }
      backendRefs:
        - name: demo-v1
          port: 80
    # Prometheus under a path prefix. Its range queries use the time-series cache (cache-policy.yaml).
    - name: series
      matches:
        - path: { type: PathPrefix, value: /prometheus }
      filters:
        - type: URLRewrite
          urlRewrite:
            path: { type: ReplacePrefixMatch, replacePrefixMatch: / }
      backendRefs:
        - name: demo-v1
          port: 80
    - name: rewritten
      matches:
        - path: { type: PathPrefix, value: /api }
      filters:
        - type: URLRewrite
          urlRewrite:
            path: { type: ReplacePrefixMatch, replacePrefixMatch: /v2 }
      backendRefs:
        - name: demo-v2
          port: 80
    - name: redirected
      matches:
        - path: { type: Exact, value: /old }
      filters:
        - type: RequestRedirect
          requestRedirect:
            path: { type: ReplaceFullPath, replaceFullPath: /new }
            statusCode: 301
    - name: weighted
      backendRefs:
        - name: demo-v1
          port: 80
          weight: 9
        - name: demo-v2
          port: 80
          weight: 1
---
# Backends without a cluster: the annotation gives the endpoints of every port.
apiVersion: v1
kind: Service
metadata:
  name: demo-v1
  namespace: default
  annotations:
    trickstercache.org/endpoint: 127.0.0.1:8491
spec:
  ports:
    - port: 80
---
apiVersion: v1
kind: Service
metadata:
  name: demo-v2
  namespace: default
  annotations:
    trickstercache.org/endpoint: 127.0.0.1:8492
spec:
  ports:
    - port: 80
