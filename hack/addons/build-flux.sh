#!/bin/sh
# Builds Flux's controllers into build/flux, unless they are there for this state of the sources.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
out=$(cd "$here/../.." && pwd)/build/flux
cluster=$here/../cluster
key=$(cat "$cluster/go.mod" "$here/build-flux.sh" | sha256sum | cut -c1-32)
[ "$(cat "$out/key" 2>/dev/null)" = "$key" ] && exit 0

export CGO_ENABLED=0 GOGC=off GOFLAGS=-mod=mod
rm -rf "$out"
mkdir -p "$out/crds"
# With the cluster's module versions and compiler flags, the Kubernetes libraries come from the Go build cache.
versions=$(cd "$cluster" && go list -mod=readonly -deps \
    -f '{{with .Module}}{{if not .Main}}-replace={{.Path}}={{.Path}}@{{(or .Replace .).Version}}{{end}}{{end}}' ./cmd/testcluster |
    grep -v go-digest | sort -u)
# The modules of OpenTelemetry must have the same version, also those that the cluster does not use.
otel=$(cd "$cluster" && go list -mod=readonly -m -f '{{.Version}}' go.opentelemetry.io/otel)
for module in go.opentelemetry.io/otel/sdk/metric go.opentelemetry.io/contrib/detectors/gcp; do
    versions="$versions -replace=$module=$module@$otel"
done

for controller in kustomize-controller@v1.10.3 helm-controller@v1.7.3 source-controller@v1.10.3; do
    module=github.com/fluxcd/$controller
    upstream=$( (cd / && go mod download -json "$module") | sed -n 's/.*"Dir": "\(.*\)".*/\1/p')
    cp -r --no-preserve=mode "${upstream:?cannot download $module}" "$out/source"
    cd "$out/source"
    cp config/crd/bases/*.yaml "$out/crds/"
    # SOPS and the logins to other clusters would add minutes to the build.
    find internal/controller \( -name kustomization_controller.go -o -name helmrelease_controller.go \) -exec sed -i -E '
        /internal\/decryptor"$|pkg\/auth(\/utils)?"$/d
        /^\t\/\/ Build decryptor/,/^\tm, err := generator.SecureBuild/{/SecureBuild/!d}
        /^\t\tif obj.Spec.Decryption != nil \{/,/^\t\t\}/d
        s/if decryptor.IsEncryptedSecret.*\{/if false {/
        /var opts \[\]authutils.Option/,/authutils.GetRESTConfig/d' {} +
    # The download does not include the nested module api.
    # shellcheck disable=SC2086
    go mod edit -dropreplace "${module%@*}/api" $versions
    go build -trimpath -ldflags '-s -w' '-gcflags=all=-l -dwarf=false' -o "$out/bin/" .
    cd "$out"
    rm -rf source
done
echo "$key" >key
