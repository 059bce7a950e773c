apiVersion: v1
kind: Namespace
metadata: { name: cache }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: redis, namespace: cache }
spec:
  selector: { matchLabels: { app: redis } }
  template:
    metadata: { labels: { app: redis } }
    spec:
      automountServiceAccountToken: false
      containers:
        - name: redis
          image: redis
          args: [--bind, 0.0.0.0, --requirepass, wonderland, --save, '']
          readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 1 }
---
apiVersion: v1
kind: Service
metadata: { name: redis, namespace: cache }
spec:
  selector: { app: redis }
  ports: [{ port: 6379 }]
