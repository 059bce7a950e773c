# Commands of the project. `make run` and `make test` need nothing but Node with npm, make and git.
SHELL := /bin/bash
.DEFAULT_GOAL := help

NODE := npx --no-install node
RUN_TYPESCRIPT := $(NODE) --import ./hack/register-typescript.mjs
# The sample and the tests start many short-lived gateways. `e2e` and `apps` keep the shipped default.
export TRICKSTER_WARM_UP ?= 0s
WITH_WARM_UP := env -u TRICKSTER_WARM_UP

.PHONY: help help-all
help:
	@awk -v groups='^(Everyday work|Generated files)$$' -f mk/help.awk $(MAKEFILE_LIST)
	@echo
	@echo '`make help-all` lists the rest: clusters, other programs, stress tests, benchmarks and releases.'

help-all:
	@awk -f mk/help.awk $(MAKEFILE_LIST)

##@ Everyday work

.PHONY: run
run: build ## start the standalone sample of examples/standalone
	@npx --no-install tsx hack/generate-example-certificate.ts
	@$(NODE) dist/src/main.js run --config examples/standalone.yaml --source examples/standalone

.PHONY: test
test: build ## types, unit and golden tests, and an integration test of each feature
	@$(RUN_TYPESCRIPT) hack/test.ts basic

.PHONY: check
check: build ## before a commit: types, lint and tests of changed files; BASE=commit
	@npx --no-install tsx hack/check.ts

.PHONY: lint
lint: install ## formatting, lint rules, layer boundaries, dead code and workflows
	@$(RUN_TYPESCRIPT) hack/lint.ts

.PHONY: format
format: install ## format every file
	@npm run --silent format

.PHONY: test-all
test-all: build ## `make test` plus slow tests and repeats; ONLY=extended COVERAGE=1
	@$(RUN_TYPESCRIPT) hack/test.ts $(or $(ONLY),all)

.PHONY: build
build: dist/.built ## compile to dist/

.PHONY: install
install: node_modules/.package-lock.json ## install the dependencies and the pinned Node.js
	@test -x node_modules/.bin/node || node hack/install-node.cjs

# npm writes this file last, so it is as old as the installation.
node_modules/.package-lock.json: package.json package-lock.json
	BUILT_BY_MAKE=1 npm ci --no-audit --no-fund --loglevel=error
	@touch $@

dist/.built: node_modules/.package-lock.json tsconfig.json tsconfig.build.json $(wildcard hack/bundle-*.mjs) $(shell find src controllers dashboard -type f) | install
	npm run --silent build
	@touch $@

# The order of the files is the order of the groups in `make help-all`.
include $(addprefix mk/,$(addsuffix .mk,apis cluster apps chaos bench package))
include $(filter-out $(MAKEFILE_LIST),$(wildcard mk/*.mk))

##@ Other programs

.PHONY: test-nginx
test-nginx: build ## compare snippets, certificates and the manual's server block with nginx (Debian: openssl, nginx, libnginx-mod-http-headers-more-filter)
	@$(RUN_TYPESCRIPT) test/nginx/compare.ts
	@$(RUN_TYPESCRIPT) test/nginx/compare-certificates.ts

.PHONY: test-waf
test-waf: install ## compare the firewall with nginx (Debian: nginx, libnginx-mod-http-modsecurity, modsecurity-crs)
	@$(RUN_TYPESCRIPT) test/nginx/compare-waf.ts
