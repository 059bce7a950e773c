# Limits the management port to pods of the gateway's namespace. Probes and `kubectl port-forward` are not affected.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: trickster-gateway
  namespace: trickster-gateway
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: trickster-gateway
  policyTypes: [Ingress]
  ingress:
    # Listeners may use any port. The usual ones are named for network plugins that do not support endPort.
    - ports:
        - { protocol: TCP, port: 80 }
        - { protocol: TCP, port: 443 }
        - { protocol: TCP, port: 8481 }
        - { protocol: TCP, port: 1, endPort: 8483 }
        - { protocol: TCP, port: 8485, endPort: 65535 }
        - { protocol: UDP }
    - ports:
        - { protocol: TCP, port: 8484 }
      from:
        - podSelector: {}
