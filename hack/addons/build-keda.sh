#!/bin/sh
# Builds KEDA's operator with only its Prometheus scaler into build/keda, unless it is there for this state of the sources.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
out=$(cd "$here/../.." && pwd)/build/keda
cluster=$here/../cluster
keda=github.com/kedacore/keda/v2@v2.21.0
key=$(cat "$cluster/go.mod" "$here/build-keda.sh" | sha256sum | cut -c1-32)
[ "$(cat "$out/key" 2>/dev/null)" = "$key" ] && exit 0

export CGO_ENABLED=0 GOGC=off GOFLAGS=-mod=mod
rm -rf "$out"
mkdir -p "$out/source"
cd "$out/source"
upstream=$( (cd / && go mod download -json "$keda") | sed -n 's/.*"Dir": "\(.*\)".*/\1/p')
for folder in apis cmd controllers pkg version; do cp -r --no-preserve=mode "${upstream:?cannot download $keda}/$folder" .; done

# The clients of cloud providers, databases and secret stores would take most of the build's time.
find pkg/scalers -maxdepth 1 -type f ! -name scaler.go ! -name prometheus_scaler.go -delete
rm pkg/scaling/resolver/*_handler.go pkg/eventemitter/azure_*.go pkg/util/ginkgo_reporter.go
sed -i '/^\tcase "activemq":/,/^\tdefault:/c case "prometheus": return scalers.NewPrometheusScaler(config)\ndefault:' pkg/scaling/scalers_builder.go
sed -i -E '/scalers\/(aws|azure|gcp)"$/d' pkg/scalers/prometheus_scaler.go pkg/scaling/resolver/scale_resolvers.go
sed -i '/could be the case of azure/,/^\t}/c }
    /^\t"errors"/d; s/externalMetricType/"External"/' pkg/scalers/prometheus_scaler.go
sed -i -E '/^\t{3}if triggerAuthSpec\.(HashiCorp|Azure|GCP|Aws)/,/^\t{3}\}/d
    s/!vaultAddressesEqual\(endpoint, endpoint\)/true/' pkg/scaling/resolver/scale_resolvers.go
sed -i 's/resolver.DefaultVaultKubernetesAuthTokenFile/""/' cmd/operator/main.go
sed -i '/^\tif spec.Destination.AzureEventGridTopic/,/^\t}/d
    s/authParams, podIdentity, err :=/_, _, err :=/' pkg/eventemitter/eventemitter.go
sed -i '/predictkube-libs/d; /^\tpConfig "/d; /^\tcase FastHTTP:/,/^\t}/c }' pkg/scalers/authentication/authentication_helpers.go

# With the cluster's module versions and compiler flags, the Kubernetes libraries come from the Go build cache.
cp "$cluster/go.mod" "$cluster/go.sum" .
go mod edit -module "${keda%@*}"
for module in github.com/cloudevents/sdk-go/v2@v2.16.2 github.com/expr-lang/expr@v1.18.2 \
    github.com/open-policy-agent/cert-controller@v0.16.0 github.com/rcrowley/go-metrics@v0.0.0-20250401214520-65e299d6c5c9 \
    github.com/youmark/pkcs8@v0.0.0-20240726163527-a2c0da244d78 go.uber.org/atomic@v1.12.0 \
    github.com/grpc-ecosystem/go-grpc-middleware/providers/prometheus@v1.1.1-0.20250905170011-2dc9821e1ff0 \
    go.opentelemetry.io/otel/exporters/otlp/otlpmetric/otlpmetricgrpc@v1.47.0 \
    go.opentelemetry.io/otel/exporters/otlp/otlpmetric/otlpmetrichttp@v1.47.0; do
    go mod edit -require "$module"
done
go build -trimpath -ldflags '-s -w' '-gcflags=all=-l -dwarf=false' -o "$out/bin/" ./cmd/operator
cp -r --no-preserve=mode "$upstream/config/crd/bases" "$out/crds"
cd "$out"
rm -rf source
echo "$key" >key
