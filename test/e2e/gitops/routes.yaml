# The cases with the folder go on with a team's repository.
commands:
  - { run: . ../walk.sh; deliver_routes, timeout: 200 }
  - { run: . ../walk.sh; break_policy, timeout: 200 }
  - { run: . ../walk.sh; check_pull_requests, timeout: 200 }
