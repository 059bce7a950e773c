# What a user downloads. The workflow .github/workflows/release.yaml only calls these targets.

.PHONY: install-manifest
install-manifest: install
	@mkdir -p build/release
	@npx --no-install tsx hack/release/install-manifest.ts >build/release/install.yaml

##@ Packages and releases

.PHONY: release
release: install-manifest ## build install.yaml, chart, npm package, krew plugin, SBOM and checksums in build/release; IMAGE=name:version
	@npx --no-install tsx hack/release/build-release.ts

.PHONY: check-release
check-release: release ## build a release, verify its files, and lint the workflows; needs kubectl, and micromamba or Go
	@hack/release/check-release.sh

.PHONY: publish-image
publish-image: ## build the image for amd64 and arm64 and push it; IMAGE=name:version
	@mkdir -p build
	docker buildx build --platform linux/amd64,linux/arm64 --tag '$(IMAGE)' --metadata-file build/image.json --push .

.PHONY: publish-release
publish-release: ## attach build/release to a new GitHub release; TAG=vX.Y.Z
	gh release create '$(TAG)' --verify-tag --title '$(TAG)' --notes-file build/release-notes.md build/release/*

e2e: install-manifest
