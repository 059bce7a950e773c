#!/bin/sh
# Builds the ACME test server pebble and its DNS server into build/pebble, unless they are there in this version.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
out=$(cd "$here/../.." && pwd)/build/pebble
pebble=github.com/letsencrypt/pebble/v2@v2.10.3
mkdir -p "$out"
# The end-to-end tests and the ACME tests may ask at the same time.
exec 9>"$out/lock"
flock 9
[ "$(cat "$out/key" 2>/dev/null)" = "$pebble" ] && exit 0

# With the cluster's compiler flags, the standard library comes from the Go build cache.
cd /
CGO_ENABLED=0 GOBIN="$out/bin" go install -trimpath -ldflags '-s -w' '-gcflags=all=-l -dwarf=false' \
    "${pebble%@*}/cmd/pebble@${pebble#*@}" "${pebble%@*}/cmd/pebble-challtestsrv@${pebble#*@}"
source=$(go mod download -json "$pebble" | sed -n 's/.*"Dir": "\(.*\)".*/\1/p')
cp -r --no-preserve=mode "${source:?cannot download $pebble}/test/certs" "$out/"
echo "$pebble" >"$out/key"
