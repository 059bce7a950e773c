##@ Other programs

.PHONY: test-messages
test-messages: build ## compare irregular messages with nginx and HAProxy, and try smuggling (Debian: nginx, haproxy, varnish); STRESS_{MESSAGES,SEED}=n
	@$(RUN_TYPESCRIPT) test/messages/compare.ts
