#!/usr/bin/env bash
# Builds the container image with whichever of docker, podman and buildah is there. IMAGE=name:tag names it, PUSH=1 pushes it.
# CORE_RULE_SET=4.28.0 includes that release of the firewall's rule set.
set -euo pipefail
cd "$(dirname "$0")/../.."

version=$(sed -n 's/^  "version": "\(.*\)",$/\1/p' package.json)
image=${IMAGE:-trickster-gateway:$version}

for tool in docker podman buildah; do
  # docker may be installed without a daemon that it could ask.
  if command -v "$tool" >/dev/null && "$tool" info >/dev/null 2>&1; then break; fi
  tool=
done
if [ -z "$tool" ]; then
  echo "make image needs docker, podman or buildah, and none of them works here (try: docker info)" >&2
  exit 3
fi

"$tool" build --file Dockerfile --build-arg "CORE_RULE_SET=${CORE_RULE_SET:-}" --tag "$image" .
if [ "${PUSH:-}" = 1 ]; then "$tool" push "$image"; fi

cat <<TEXT

$image is built. To bring it into a cluster:

  kind:        kind load docker-image $image
  k3d:         k3d image import $image
  a registry:  make image IMAGE=registry.example.com/team/trickster-gateway:$version PUSH=1
               then put that name into config/image/kustomization.yaml
TEXT
