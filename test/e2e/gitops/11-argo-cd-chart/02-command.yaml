commands:
  - { run: . ../walk.sh; stall_chart_rollout, timeout: 400 }
