#!/usr/bin/env bash
# Verifies build/release. Ends with "N passed, N failed".
set -uo pipefail
cd "$(dirname "$0")/../.."
passed=0 failed=0

check() {
  if ("$1"); then passed=$((passed + 1)); echo "ok   $1"; else failed=$((failed + 1)); echo "FAIL $1"; fi
}

checksums() { cd build/release && [ "$(sha256sum --check SHA256SUMS | grep -c ': OK$')" = 6 ]; }
chart() { "${HELM:-$(hack/install-tool.sh helm3)}" lint --strict --quiet build/release/trickster-gateway-chart-*.tgz; }
package() { tar -tzf build/release/trickster-gateway-[0-9]*.tgz | grep -x package/dist/src/main.js >/dev/null; }
sbom() { grep -q 'pkg:npm/rxjs@' build/release/*.cdx.json && ! grep -q 'pkg:npm/mocha@' build/release/*.cdx.json; }

# As krew installs it: the archive is unpacked outside the clone, and run through a link.
plugin() {
  local manifest=build/release/trickster.yaml
  directory=$(mktemp -d)
  trap 'rm -rf "$directory"' EXIT
  grep -q "sha256: $(sha256sum build/release/kubectl-trickster-*.tar.gz | cut -c1-64)" "$manifest" &&
    tar -xzf build/release/kubectl-trickster-*.tar.gz -C "$directory" &&
    ln -s "$directory/$(sed -n 's/^ *bin: //p' "$manifest")" "$directory/kubectl-trickster" &&
    grep -qx "  version: v$(PATH=$directory:$PWD/node_modules/node/bin:$PATH kubectl trickster --version)" "$manifest"
}

for name in checksums chart package plugin sbom; do check "$name"; done
echo "$passed passed, $failed failed"
[ "$failed" -eq 0 ]
