# Judges what the product requested in the other cases, in all their clusters. Session keys are changed once a month, and some
# policies are read only when somebody else has written their status in between. Only replicas with a disk cache
# record the times of purges.
commands:
  - run: >-
      rbac-use <(cat "$RESULTS"/cases*/logs/audit.log) trickster-gateway trickster-gateway
      'update secrets (core)' 'get xbackendtrafficpolicies (gateway.networking.x-k8s.io)'
      'get xbackends (gateway.networking.x-k8s.io)' 'get xtelemetrypolicies (gateway.networking.x-k8s.io)'
      'get cachepurges (trickstercache.org)' 'get trickstertrafficpolicies (trickstercache.org)'
      'get tricksterfilters (trickstercache.org)' 'patch configmaps (core)'
