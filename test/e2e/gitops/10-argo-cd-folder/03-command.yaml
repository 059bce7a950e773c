commands:
  - { run: . ../walk.sh; stall_rollout, timeout: 300 }
  - { run: . ../walk.sh; lack_certificate, timeout: 200 }
