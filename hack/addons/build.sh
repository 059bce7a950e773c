#!/bin/sh
# Builds the programs that test/e2e/addons runs next to the gateway into build/addons, unless they are there for this
# state of the sources: cert-manager, and the health checks of Flux and Argo CD. pebble goes to build/pebble.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
out=$(cd "$here/../.." && pwd)/build/addons
cluster=$here/../cluster
cert_manager=github.com/cert-manager/cert-manager@v1.21.3
kstatus=sigs.k8s.io/cli-utils@v0.37.2
lua=github.com/yuin/gopher-lua@v1.1.2
"$here/build-pebble.sh"
key=$(cat "$cluster/go.mod" "$here/build.sh" "$here"/*/*.go | sha256sum | cut -c1-32)
[ "$(cat "$out/key" 2>/dev/null)" = "$key" ] && exit 0

# With the cluster's module versions and compiler flags, the Kubernetes libraries come from the Go build cache.
export CGO_ENABLED=0 GOGC=off GOFLAGS=-mod=mod
rm -rf "$out"
mkdir -p "$out/source" "$out/crds"
cd "$out/source"
download() { (cd / && go mod download -json "$1") | sed -n 's/.*"Dir": "\(.*\)".*/\1/p'; }
upstream=$(download "$cert_manager")
cp -r --no-preserve=mode "${upstream:?cannot download $cert_manager}" upstream
rm upstream/pkg/issuer/acme/dns/*.go
cp "$here/dns-stub/dns.go" upstream/pkg/issuer/acme/dns/
cp -r "$cluster/go.mod" "$cluster/go.sum" "$here/cert-manager" "$here/health" .
go mod edit -require "$cert_manager" -require "$kstatus" -require "$lua" \
    -replace "${cert_manager%@*}=./upstream"
go build -trimpath -ldflags '-s -w' '-gcflags=all=-l -dwarf=false' -o "$out/bin/" \
    ./cert-manager ./health
cp upstream/deploy/crds/*.yaml "$out/crds/"
cd "$out"
rm -rf source
echo "$key" >key
