apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: shop }
status: { loadBalancer: { ingress: [{ ip: '~ ^10\.245\.200\.' }] } }
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterCachePolicy
metadata: { name: shop }
status:
  ancestors:
    [{ ancestorRef: { kind: Ingress, name: shop }, conditions: [{ type: Accepted, status: 'True' }] }]
