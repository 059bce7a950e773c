apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: internal }
status:
  conditions: [{ type: Programmed, status: 'True' }, { type: AddressesAssigned, status: 'True' }]
  addresses: [{ value: '~ ^10\.96\.', routability: Cluster }]
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: { name: pods }
status:
  ancestors: [{ ancestorRef: { name: internal }, conditions: [{ type: Accepted, status: 'True' }] }]
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XTelemetryPolicy
metadata: { name: traces }
status:
  ancestors: [{ ancestorRef: { name: internal }, conditions: [{ type: Accepted, status: 'True' }] }]
