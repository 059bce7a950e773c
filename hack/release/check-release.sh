#!/usr/bin/env bash
# Verifies build/release and lints the release workflow. Ends with "N passed, N failed".
set -uo pipefail
cd "$(dirname "$0")/../.."
export GOBIN=$PWD/build/tools
passed=0 failed=0

check() {
  if ("$1"); then passed=$((passed + 1)); echo "ok   $1"; else failed=$((failed + 1)); echo "FAIL $1"; fi
}

checksums() { cd build/release && [ "$(sha256sum --check SHA256SUMS | grep -c ': OK$')" = 4 ]; }
chart() { "${HELM:-$GOBIN/helm}" lint --strict --quiet build/release/trickster-gateway-chart-*.tgz; }
package() { tar -tzf build/release/trickster-gateway-[0-9]*.tgz | grep -x package/dist/src/main.js >/dev/null; }
sbom() { grep -q 'pkg:npm/rxjs@' build/release/*.cdx.json && ! grep -q 'pkg:npm/mocha@' build/release/*.cdx.json; }
workflow() { go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.12 && "$GOBIN/actionlint" .github/workflows/*.yaml; }

for name in checksums chart package sbom workflow; do check "$name"; done
echo "$passed passed, $failed failed"
[ "$failed" -eq 0 ]
