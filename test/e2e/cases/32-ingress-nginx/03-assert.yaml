apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: theirs }
status: { loadBalancer: { ingress: [{ ip: '~ ^10\.245\.200\.' }] } }
