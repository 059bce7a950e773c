# Keys of the ingress-nginx ConfigMap that have no effect are reported, even before there is an Ingress.
nginxConfigMap: infra/nginx
---
kind: ConfigMap
metadata: {name: nginx, namespace: infra}
data:
  allow-snippet-annotations: 'true'
  proxy-body-size: 8m
  use-forwarded-headers: 'true'
  worker-cpu-affinity: auto
