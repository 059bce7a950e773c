apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: one }
status:
  conditions: [{ type: Programmed, status: 'True' }]
  addresses: [{ value: '~ ^10\.245\.200\.' }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: two }
status:
  conditions: [{ type: Programmed, status: 'True' }]
  addresses: [{ value: '~ ^10\.245\.200\.' }]
