# The manual's generated tables, and its site. VitePress has its own lock file, so that only `make site` installs it.

hack/site/node_modules/.package-lock.json: hack/site/package.json hack/site/package-lock.json
	npm ci --prefix hack/site --ignore-scripts --no-audit --no-fund --loglevel=error
	@touch $@

##@ Generated files

.PHONY: docs
docs: install ## regenerate the reference tables in docs/
	@npx --no-install tsx hack/generate-docs.ts

##@ Packages and releases

.PHONY: site
site: install hack/site/node_modules/.package-lock.json ## build the manual and the JSON schemas into build/site; SITE_URL=… REPOSITORY_URL=…
	@$(NODE) hack/site/node_modules/vitepress/bin/vitepress.js build hack/site
	@$(RUN_TYPESCRIPT) hack/generate-schemas.ts build/site/schemas

.PHONY: check-site
check-site: site ## test the site's search and layout in Chromium; SCREENSHOTS=1
	@$(RUN_TYPESCRIPT) hack/check-site.ts
