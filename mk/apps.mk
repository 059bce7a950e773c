# Real applications and their own clients, through the built gateway. Needs Debian, root, Python 3.15, Java 25, Maven 3.10 and micromamba.

##@ Other programs

.PHONY: apps
apps: build ## test real applications through the gateway; APPS=git,s3
	@APPS='$(APPS)' $(WITH_WARM_UP) $(RUN_TYPESCRIPT) hack/apps/main.ts
