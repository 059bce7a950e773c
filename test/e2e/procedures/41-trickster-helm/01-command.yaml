# From Trickster, with Helm. Each address has traffic for as long as DNS could point at it.
commands:
  - { run: . ../from-trickster.sh; install_old, timeout: 300 }
  - run: in-use "http://$(cat "$STATE/old")/" shop.example.com staff.example.com 401 shop
    background: old
  - { run: . ../from-trickster.sh; install_gateway, timeout: 300 }
  - run: in-use "http://$(cat "$STATE/new")/" shop.example.com staff.example.com 401 shop
    background: new
  - run: stop old
  - { run: . ../from-trickster.sh; take_over, timeout: 300 }
  - { run: . ../from-trickster.sh; roll_back, timeout: 300 }
  - { run: . ../from-trickster.sh; take_over, timeout: 300 }
  - { run: . ../from-trickster.sh; remove_old, timeout: 300 }
  - run: stop new
