# Every case of this suite runs these steps.
commands:
  - { run: . ../walk.sh; prepare_tool, timeout: 120 }
  - run: bash -euc '. ../walk.sh; serve'
    background: controllers
  - { run: . ../walk.sh; install_previous_release, timeout: 300 }
  - run: in-use "http://$(address)/?cc=no-store" shop.example.com staff.example.com 403 shop
    background: traffic
  - { run: . ../walk.sh; upgrade, timeout: 300 }
  - { run: . ../walk.sh; change_settings, timeout: 300 }
  - { run: . ../walk.sh; add_disk_cache, timeout: 300 }
  - { run: . ../walk.sh; undo_changes, timeout: 300 }
  - { run: . ../walk.sh; roll_back, timeout: 300 }
  - run: stop traffic
  - { run: . ../walk.sh; remove_gateway, timeout: 300 }
  - { run: . ../walk.sh; install_again, timeout: 300 }
