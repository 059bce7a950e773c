# Suites and clients that others wrote, against the gateway as shipped.

H2SPEC := build/h2spec/h2spec
GRPC_INTEROP := build/grpc-interop

##@ Other programs

.PHONY: h2spec grpc-interop check-grpc-web

h2spec: build $(H2SPEC) ## the HTTP/2 conformance suite h2spec, on h2c and over TLS; needs Go
	@npx --no-install tsx hack/h2spec/run.ts

grpc-interop: build $(GRPC_INTEROP)/client $(GRPC_INTEROP)/server ## the gRPC project's interop tests, on h2c and over TLS; needs Go
	@npx --no-install tsx hack/grpc-interop/run.ts

check-grpc-web: build ## gRPC-Web with the clients grpc-web and connect-web in Chromium, over HTTP/1.1, HTTP/2 and HTTP/3
	@$(RUN_TYPESCRIPT) hack/grpc-web/main.ts

$(H2SPEC): hack/h2spec/go.mod hack/h2spec/go.sum
	cd hack/h2spec && go build -o ../../$@ github.com/summerwind/h2spec/cmd/h2spec

$(GRPC_INTEROP)/%: hack/grpc-interop/go.mod hack/grpc-interop/go.sum
	cd hack/grpc-interop && go build -o ../../$@ google.golang.org/grpc/interop/$*
