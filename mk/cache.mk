# The public HTTP cache suite, and measurements of the cache's second tiers, against the gateway as shipped.

.PHONY: cache-tests
cache-tests: build ## the suite http-tests/cache-tests in DIR=…; WORKERS=1,2 ID=… HEURISTICS=10
	@DIR='$(DIR)' $(foreach name,WORKERS ID HEURISTICS,$(if $($(name)),$(name)='$($(name))')) \
	  npx --no-install tsx hack/cache-tests/run.ts

.PHONY: measure-tiers
measure-tiers: build ## measure the disk tier and Redis at scale; PARTS="objects download replicas" BASELINE=dist
	@$(NODE) --import ./hack/register-typescript.mjs hack/tiers/main.ts $(PARTS)
