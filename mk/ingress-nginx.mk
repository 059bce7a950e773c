RECORDINGS ?= $(wildcard ../shared/cases/oracle/replay/*.json ../shared/cases/published/*.json)

##@ Other programs

.PHONY: test-ingress-nginx
test-ingress-nginx: build ## replay recordings of ingress-nginx in a network namespace (root, openssl); RECORDINGS=files
	@OUTER_MOUNTS=$$(readlink /proc/self/ns/mnt) unshare --net --mount sh -c 'ip link set lo up && $(NODE) --import ./hack/register-typescript.mjs test/ingress-nginx/replay.ts $(RECORDINGS)'
