# Configuration of the standalone sample: everything on the loopback address, with a demo backend.
kubernetes:
  defaults:
    # Each Gateway is bound to its own addresses (spec.addresses, or one of an AddressPool).
    addressing: pool
  # Ingresses use the same unprivileged ports as the sample Gateway.
  ingress: { http_port: 8480, https_port: 8483 }
mgmt:
  listen_port: 8484
metrics:
  listen_address: 127.0.0.1
  listen_port: 8481
logging:
  log_level: info
demo_origin:
  listen_ports: [8491, 8492]
