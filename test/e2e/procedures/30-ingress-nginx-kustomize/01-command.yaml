# From the manifests of ingress-nginx. Each address has traffic for as long as DNS could point at it.
commands:
  - { run: . ../from-ingress-nginx.sh; new-folder; install_old, timeout: 300 }
  - run: in-use "http://$(cat "$STATE/old")/" shop.example.com staff.example.com 403 shop
    background: old
  - { run: . ../from-ingress-nginx.sh; install_gateway, timeout: 300 }
  - run: in-use "http://$(cat "$STATE/new")/" shop.example.com staff.example.com 403 shop
    background: new
  - run: stop old
  - { run: . ../from-ingress-nginx.sh; delete_webhook; take_over, timeout: 300 }
  - { run: . ../from-ingress-nginx.sh; roll_back, timeout: 300 }
  - { run: . ../from-ingress-nginx.sh; take_over, timeout: 300 }
  - { run: . ../from-ingress-nginx.sh; remove_old, timeout: 300 }
  - run: stop new
