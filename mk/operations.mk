# The dashboard, the Grafana boards and the alert rules.

.PHONY: sample-certificate
sample-certificate: install
	@$(RUN_TYPESCRIPT) hack/generate-example-certificate.ts

##@ Everyday work

.PHONY: demo
demo: build sample-certificate ## run the sample with generated traffic, for the dashboard
	@$(RUN_TYPESCRIPT) hack/demo/main.ts

##@ Other programs

.PHONY: check-dashboard
check-dashboard: build sample-certificate ## test the dashboard in Chromium; SCREENSHOTS=1 saves each view in build/dashboard
	@$(RUN_TYPESCRIPT) hack/dashboard/main.ts

.PHONY: check-monitoring
check-monitoring: build sample-certificate ## test the alert rules and board queries; needs prometheus and promtool
	@$(RUN_TYPESCRIPT) hack/monitoring/main.ts
