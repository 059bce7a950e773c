# The address that the Prometheus Operator gives a Prometheus.
apiVersion: v1
kind: Namespace
metadata: { name: monitoring }
---
apiVersion: v1
kind: Service
metadata: { name: prometheus-operated, namespace: monitoring }
spec: { clusterIP: None, ports: [{ port: 9090 }] }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: prometheus-operated
  namespace: monitoring
  labels: { kubernetes.io/service-name: prometheus-operated }
addressType: IPv4
ports: [{ port: 9090 }]
endpoints: [{ addresses: [10.244.0.1] }]
