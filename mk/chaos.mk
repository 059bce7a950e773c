##@ Stress tests and models

.PHONY: chaos
chaos: install chaos-settings ## pods fail under traffic, beside nginx and HAProxy; CHAOS_ROUNDS=1 CHAOS_FAULT_MS=3000 STRESS_SEED=n
	@unshare --net sh -c 'ip link set lo up && $(NODE) --import ./hack/register-typescript.mjs hack/stress/chaos/main.ts'

.PHONY: chaos-settings
chaos-settings: install ## the part of chaos with generated settings; CHAOS_SCENARIOS=4 STRESS_SEED=n
	@$(WITH_WARM_UP) unshare --net --mount sh -c 'ip link set lo up && mount --bind hack/stress/chaos/resolv.conf /etc/resolv.conf && \
	  $(NODE) --import ./hack/register-typescript.mjs hack/stress/chaos/settings.ts'

.PHONY: chaos-long
chaos-long: install
	@STRESS_SEED=$${STRESS_SEED:-$$RANDOM} CHAOS_ROUNDS=$${CHAOS_ROUNDS:-10} CHAOS_FAULT_MS=$${CHAOS_FAULT_MS:-15000} \
	  CHAOS_SCENARIOS=$${CHAOS_SCENARIOS:-44} $(MAKE) --no-print-directory chaos

stress: chaos-long
