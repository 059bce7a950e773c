apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: internal }
status:
  conditions:
    [{ type: Programmed, status: 'False', reason: AddressNotUsable, message: '~ trickster-dedicated' }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: external }
status:
  conditions: [{ type: Programmed, status: 'True' }, { type: SharedAddress, status: 'True' }]
