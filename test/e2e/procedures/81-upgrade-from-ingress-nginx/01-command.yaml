# The previous release has replaced ingress-nginx, whose ConfigMap refuses everyone on the staff's host.
commands:
  - run: |
      . ../changelog.sh
      cd - >/dev/null
      . ../from-ingress-nginx.sh
      install_by_ingress_nginx_guide
      runs_image trickster-gateway-previous
    timeout: 700
  - run: in-use "http://$(cat "$STATE/new")/" shop.example.com staff.example.com 403 shop
    background: traffic
  - { run: . ../changelog.sh; upgrade; eventually published new, timeout: 400 }
  - { run: . ../changelog.sh; roll_back_gateway; eventually published new, timeout: 400 }
  - run: stop traffic
