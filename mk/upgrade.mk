##@ Clusters and upgrades

.PHONY: test-upgrade
test-upgrade: build ## compare responses with the previous release; ONLY=regex PREVIOUS=checkout STRESS_{SITES,SEED}=n
	@[ -n "$$PREVIOUS" ] || test/e2e/upgrade/prepare.sh
	@$(NODE) --import ./hack/register-typescript.mjs test/upgrade/compare.ts
