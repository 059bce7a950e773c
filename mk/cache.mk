# The public HTTP cache suite, against the gateway as shipped.

.PHONY: cache-tests
cache-tests: build ## the suite http-tests/cache-tests in DIR=…; WORKERS=1,2 ID=… HEURISTICS=10
	@DIR='$(DIR)' $(foreach name,WORKERS ID HEURISTICS,$(if $($(name)),$(name)='$($(name))')) \
	  npx --no-install tsx hack/cache-tests/run.ts
