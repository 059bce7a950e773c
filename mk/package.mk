# What is handed out: the npm package, the container image, the Helm chart.

##@ Packages and releases

.PHONY: check-package
check-package: install ## install the package from a file and from git, and get an answer through it
	@npx --no-install tsx hack/check-package.ts

.PHONY: check-platforms
check-platforms: ## the README's commands as an ordinary user, with the newest npm; needs root
	@hack/check-platforms.sh

.PHONY: image
image: ## build the container image; IMAGE=name:tag PUSH=1 CORE_RULE_SET=4.28.0
	@hack/image/build-image.sh

.PHONY: check-image
check-image: install ## build the image with buildah and run it without privileges; needs root and hack/install-packages.sh
	@hack/image/check-image.sh

.PHONY: helm
helm:
	@hack/install-tool.sh helm3 helm4 >/dev/null

##@ Generated files

.PHONY: chart
chart: install ## write what the Helm chart takes from config/ and crds/
	@npx --no-install tsx hack/generate-chart.ts

##@ Packages and releases

.PHONY: check-chart
check-chart: install ## lint and render the Helm chart, and compare it with config/default; needs kubectl, and micromamba or Go
	@npx --no-install tsx hack/check-chart.ts
