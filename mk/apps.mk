# Real applications and their own clients, through the built gateway. Needs Debian, root, pip and micromamba.

##@ Other programs

.PHONY: apps
apps: build ## test real applications through the gateway; APPS=git,s3
	@APPS='$(APPS)' $(WITH_WARM_UP) $(RUN_TYPESCRIPT) hack/apps/main.ts
