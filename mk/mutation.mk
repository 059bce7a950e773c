# Mutation testing. StrykerJS has its own lock file, so that only this target installs it.

hack/mutation/node_modules/.package-lock.json: hack/mutation/package.json hack/mutation/package-lock.json
	npm ci --prefix hack/mutation --ignore-scripts --no-audit --no-fund --loglevel=error
	@touch $@

##@ Stress tests and models

.PHONY: mutation
mutation: install hack/mutation/node_modules/.package-lock.json ## mutate the code for access, sharing and purging; GUARDS=percent FILES=… INCREMENTAL=1 JOBS=n
	@$(NODE) hack/mutation/run.mjs
