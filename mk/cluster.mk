# A real Kubernetes cluster without containers, and what is tested in it. Needs Linux, root, Go, iproute2 and kubectl.

TSX := npx --no-install tsx

##@ Clusters and upgrades

.PHONY: cluster
cluster: install ## build the test cluster's binaries
	hack/cluster/build.sh

.PHONY: cluster-up
cluster-up: build ## start a test cluster; use it with hack/cluster/cluster exec-in -- kubectl …
	hack/cluster/cluster up

.PHONY: cluster-down
cluster-down: ## stop the test cluster
	hack/cluster/cluster down

.PHONY: conformance
conformance: build cluster ## official suite; PROFILES=… RUN_TEST=… PARALLEL=n LOCAL=1
	@$(TSX) test/conformance/run.ts

.PHONY: conformance-doc
conformance-doc: install ## write docs/reference/conformance.md from the last run
	@$(TSX) test/conformance/document.ts

.PHONY: e2e
e2e: build cluster helm ## deploy and test the product in a test cluster; CASES=…
	@$(WITH_WARM_UP) $(TSX) test/e2e/runner/main.ts

.PHONY: procedures
procedures: build cluster helm ## follow the manual's procedures on installations that are in use; CASES=…
	@[ -n "$$CASES" ] || test/e2e/procedures/check-components.sh
	@$(TSX) test/e2e/runner/main.ts procedures

.PHONY: gitops
gitops: build cluster helm ## follow the guide with the real Argo CD and Flux; needs micromamba; CASES=…
	@$(TSX) test/e2e/runner/main.ts gitops

##@ Other programs

.PHONY: test-traefik
test-traefik: install cluster ## compare converted routes with Traefik in a test cluster; needs micromamba; STRESS_{SITES,SEED}=n
	@TRAEFIK="$$(hack/install-tool.sh traefik)" npx --no-install mocha test/integration/cli/compare-peers.test.ts
	@$(NODE) --import ./hack/register-typescript.mjs test/traefik/compare.ts "$$(hack/install-tool.sh traefik)"
