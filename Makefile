# Commands of the project. `make run` and `make test` need nothing but Node with npm, make and git.
SHELL := /bin/bash
.DEFAULT_GOAL := help

NODE := npx --no-install node
RUN_TYPESCRIPT := $(NODE) --import ./hack/register-typescript.mjs
# The sample and the tests start many short-lived gateways. `e2e` and `apps` keep the shipped default.
export TRICKSTER_WARM_UP ?= 0s
WITH_WARM_UP := env -u TRICKSTER_WARM_UP

.PHONY: help
help: ## list the commands
	@grep -hE '^[a-z0-9-]+:.*## ' $(MAKEFILE_LIST) | sort | awk -F ':.*## ' '{printf "  make %-14s %s\n", $$1, $$2}'

# npm writes this file last, so it is as old as the installation.
node_modules/.package-lock.json: package.json package-lock.json
	BUILT_BY_MAKE=1 npm ci --no-audit --no-fund --loglevel=error
	@touch $@

.PHONY: install
install: node_modules/.package-lock.json ## install the dependencies

dist/.built: node_modules/.package-lock.json tsconfig.json tsconfig.build.json $(wildcard hack/bundle-*.mjs) $(shell find src controllers dashboard -type f)
	npm run --silent build
	@touch $@

.PHONY: build
build: dist/.built ## compile to dist/

.PHONY: run
run: build ## start the standalone sample of examples/standalone
	@npx --no-install tsx hack/generate-example-certificate.ts
	@$(NODE) dist/src/main.js run --config examples/standalone.yaml --source examples/standalone

.PHONY: test
test: build ## types, unit and golden tests, and an integration test of every feature
	@$(RUN_TYPESCRIPT) hack/test.ts basic

.PHONY: test-all
test-all: build ## also stress tests and the repeats over protocols and transports; ONLY=extended omits `make test`; COVERAGE=1
	@$(RUN_TYPESCRIPT) hack/test.ts $(or $(ONLY),all)

.PHONY: lint
lint: install ## formatting, lint rules, layer boundaries and dead code
	@$(RUN_TYPESCRIPT) hack/lint.ts

.PHONY: check
check: install ## before a commit: types, and lint and unit tests of the changed files; BASE=commit
	@npx --no-install tsx hack/check.ts

.PHONY: format
format: install ## format every file
	@npm run --silent format

.PHONY: measure-scale
measure-scale: build ## measure the cost of a change by number of routes; SIZES="1000 5000" INPUTS="files cluster kube-apiserver"
	@npx --no-install tsx hack/bench/scale/main.ts

include $(wildcard mk/*.mk)

.PHONY: test-nginx
test-nginx: install ## compare snippets with nginx (Debian: nginx, libnginx-mod-http-headers-more-filter)
	@$(RUN_TYPESCRIPT) test/nginx/compare.ts

.PHONY: test-waf
test-waf: install ## compare the firewall with nginx (Debian: nginx, libnginx-mod-http-modsecurity, modsecurity-crs)
	@$(RUN_TYPESCRIPT) test/nginx/compare-waf.ts
