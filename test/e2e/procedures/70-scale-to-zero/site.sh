# shellcheck shell=bash
# Every change of `replicas` raises the Deployment's generation, so a pod that starts and stops again is not missed.
generation() { kubectl -n shop get deployment shop -o 'jsonpath={.metadata.generation}'; }

# Waits until the site has no pod, and remembers its generation.
asleep() {
  until [ "$(kubectl -n shop get deployment shop -o 'jsonpath={.spec.replicas}')$(kubectl -n shop get pods -o name)" = 0 ]; do
    sleep 2
  done
  generation >"$STATE/asleep"
}

# How often `replicas` has changed since the site fell asleep.
changes() { echo $(($(generation) - $(cat "$STATE/asleep"))); }

# visit REPLICA PATH [CURL OPTION]...
visit() { curl -si -H 'Host: shop.example.com' "http://$(replicas | sed -n "$1p")$2" "${@:3}"; }
