# The load balancer's address goes and comes back; nobody touches the Gateway.
commands:
  - run: address >${STATE}/e2e-address
  - run: |
      kubectl -n trickster-gateway get service trickster-gateway -o json >${STATE}/e2e-service.json
      kubectl -n trickster-gateway delete service trickster-gateway
