# Automatic certificates against a real ACME server, on loopback.

##@ Other programs

.PHONY: test-acme
test-acme: build ## obtain and renew certificates with the ACME test server pebble; needs Go
	@hack/addons/build-pebble.sh
	@npx --no-install tsx test/acme/main.ts
