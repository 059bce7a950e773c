.PHONY: chaos
chaos: install ## pods fail under traffic, beside nginx and HAProxy; CHAOS_ROUNDS=1 CHAOS_FAULT_MS=3000 STRESS_SEED=n
	@unshare --net sh -c 'ip link set lo up && $(NODE) --import ./hack/register-typescript.mjs hack/stress/chaos/main.ts'

.PHONY: chaos-long
chaos-long: install
	@STRESS_SEED=$${STRESS_SEED:-$$RANDOM} CHAOS_ROUNDS=$${CHAOS_ROUNDS:-10} CHAOS_FAULT_MS=$${CHAOS_FAULT_MS:-15000} \
	  $(MAKE) --no-print-directory chaos

stress: chaos-long
