#!/usr/bin/env bash
# Verifies build/release. Ends with "N passed, N failed".
set -uo pipefail
cd "$(dirname "$0")/../.."
passed=0 failed=0

check() {
  if ("$1"); then passed=$((passed + 1)); echo "ok   $1"; else failed=$((failed + 1)); echo "FAIL $1"; fi
}

checksums() { cd build/release && [ "$(sha256sum --check SHA256SUMS | sed 's/: OK$//' | sort)" = "$(ls | grep -vx SHA256SUMS | sort)" ]; }
chart() { "${HELM:-$(hack/install-tool.sh helm3)}" lint --strict --quiet build/release/trickster-gateway-chart-*.tgz; }
package() { tar -tzf build/release/trickster-gateway-[0-9]*.tgz | grep -x package/dist/src/main.js >/dev/null; }
sbom() {
  for name in rxjs preact uplot; do grep -q "pkg:npm/$name@" build/release/*.cdx.json || return; done
  ! grep -q 'pkg:npm/mocha@' build/release/*.cdx.json
}

# Each alert of the download and of the chart links to the runbook of this version.
runbook() {
  local link="runbook_url: ${REPOSITORY_URL:+$REPOSITORY_URL/blob/v[^/]*/}docs/guides/runbook.md#" alerts
  alerts=$(grep -c 'alert:' build/release/alerts.yaml) && [ "$(grep -c "$link" build/release/alerts.yaml)" = "$alerts" ] &&
    [ "$("${HELM:-$(hack/install-tool.sh helm3)}" template build/release/trickster-gateway-chart-*.tgz \
      --set metrics.prometheusRule.create=true | grep -c "$link")" = "$alerts" ]
}

schemas() {
  kubeconform() {
    "$(hack/install-tool.sh kubeconform)" -summary -schema-location 'build/release/{{.ResourceKind}}_{{.ResourceAPIVersion}}.json' "$@"
  }
  kubeconform -ignore-missing-schemas examples/shop examples/standalone config/samples/cached-route.yaml | grep 'Valid: [1-9].*Invalid: 0, Errors: 0' &&
    { sed 's/handler:/handlr:/' examples/shop/cache-policy.yaml | kubeconform || true; } | grep "'handlr' not allowed"
}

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

for name in checksums chart package plugin sbom runbook schemas; do check "$name"; done
echo "$passed passed, $failed failed"
[ "$failed" -eq 0 ]
