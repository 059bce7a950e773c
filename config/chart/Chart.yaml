apiVersion: v2
name: trickster-gateway
description: A Kubernetes Gateway API and Ingress controller with a built-in caching proxy
type: application
version: 0.15.0-rc.1
appVersion: 0.15.0-rc.1
keywords: [gateway-api, ingress, ingress-controller, reverse-proxy, cache, trickster]
annotations:
  artifacthub.io/category: networking
  artifacthub.io/license: Apache-2.0
