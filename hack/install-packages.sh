#!/usr/bin/env bash
# Installs the Debian or Ubuntu packages that `make test` and `make check-image` need in CI, and any that are named.
# Both .ci/run and the release workflow call this.
set -euo pipefail
export DEBIAN_FRONTEND=noninteractive
apt-get update -qq
apt-get install -y -qq --no-install-recommends make git redis-server buildah mmdebstrap iproute2 procps curl ngtcp2-client \
  libmodsecurity3 modsecurity-crs '?name(^libtcmalloc-minimal4)' "$@" >/dev/null
