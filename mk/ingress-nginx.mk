.PHONY: test-ingress-nginx
test-ingress-nginx: build ## replay recordings of ingress-nginx in a network namespace (root, openssl); RECORDINGS=files
	@unshare --net sh -c 'ip link set lo up && $(NODE) --import ./hack/register-typescript.mjs test/ingress-nginx/replay.ts $(RECORDINGS)'
