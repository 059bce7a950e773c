# Commands of the project. `make run` and `make test` need nothing but Node with npm, make and git.
SHELL := /bin/bash
.DEFAULT_GOAL := help

NODE := npx --no-install node
RUN_TYPESCRIPT := $(NODE) --import ./hack/register-typescript.mjs
# The sample and the tests start many short-lived gateways. `e2e` and `apps` keep the shipped default.
export TRICKSTER_WARM_UP ?= 0s
WITH_WARM_UP := env -u TRICKSTER_WARM_UP

# A line `##@ GROUP` sets the group of the targets that follow it in its file.
.PHONY: help
help:
	@awk -F ':.*## ' 'FNR == 1 { group = "Other" } /^##@ / { group = substr($$0, 5) } \
	  /^[a-z0-9-]+:.*## / { if (!(group in rows)) order[count++] = group; rows[group] = rows[group] sprintf("  make %-21s %s\n", $$1, $$2) } \
	  END { for (i = 0; i < count; i++) printf "%s%s\n%s", i ? "\n" : "", order[i], rows[order[i]] }' $(MAKEFILE_LIST)

##@ Everyday work

.PHONY: run
run: build ## start the standalone sample of examples/standalone
	@npx --no-install tsx hack/generate-example-certificate.ts
	@$(NODE) dist/src/main.js run --config examples/standalone.yaml --source examples/standalone

.PHONY: test
test: build ## types, unit and golden tests, and an integration test of every feature
	@$(RUN_TYPESCRIPT) hack/test.ts basic

.PHONY: check
check: install ## before a commit: types, and lint and unit tests of the changed files; BASE=commit
	@npx --no-install tsx hack/check.ts

.PHONY: lint
lint: install ## formatting, lint rules, layer boundaries and dead code
	@$(RUN_TYPESCRIPT) hack/lint.ts

.PHONY: format
format: install ## format every file
	@npm run --silent format

.PHONY: test-all
test-all: build ## also stress tests and the repeats over protocols and transports; ONLY=extended omits `make test`; COVERAGE=1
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

# The order of the files is the order of the groups in `make help`.
include $(addprefix mk/,$(addsuffix .mk,apis cluster apps chaos bench package))
include $(filter-out $(MAKEFILE_LIST),$(wildcard mk/*.mk))

##@ Other programs

.PHONY: test-nginx
test-nginx: install ## compare snippets with nginx (Debian: nginx, libnginx-mod-http-headers-more-filter)
	@$(RUN_TYPESCRIPT) test/nginx/compare.ts

.PHONY: test-waf
test-waf: install ## compare the firewall with nginx (Debian: nginx, libnginx-mod-http-modsecurity, modsecurity-crs)
	@$(RUN_TYPESCRIPT) test/nginx/compare-waf.ts
