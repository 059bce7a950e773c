# Tables of the documentation that come from the code.

##@ Generated files

.PHONY: docs
docs: install ## regenerate the reference tables in docs/
	@npx --no-install tsx hack/generate-docs.ts
