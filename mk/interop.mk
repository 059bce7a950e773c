# Other people's clients and backends, with their defaults, through the built gateway.
# Needs Go, JDK 25, Maven 3.10 and Python 3.15. Installs the Debian packages nginx, haproxy, curl and chromium if they are missing.

##@ Other programs

INTEROP := { [ -n "$$PREVIOUS" ] || test/e2e/upgrade/prepare.sh; } && $(RUN_TYPESCRIPT) hack/interop/main.ts

.PHONY: interop
interop: $(if $(CHECKOUT),install,build) ## generated traffic of real clients and backends; SEED=n DURATION=seconds ONLY=id CHECKOUT=dir PREVIOUS=dir
	@$(INTEROP)

.PHONY: interop-cases
interop-cases: $(if $(CHECKOUT),install,build) ## the written-out cases of interop, without judging their duration; ONLY=id CHECKOUT=dir
	@$(INTEROP) cases

.PHONY: interop-long
interop-long: $(if $(CHECKOUT),install,build) ## the cases of interop that outlast real timeouts, side by side; ONLY=id CHECKOUT=dir
	@$(INTEROP) long
