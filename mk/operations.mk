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
check-monitoring: build sample-certificate build/collector/collector ## test the alert rules, queries and OTLP export; needs prometheus, promtool and Go
	@$(RUN_TYPESCRIPT) hack/monitoring/main.ts

# The tag leaves out the clients of cloud providers. Without optimization, the build takes a fraction of the time.
build/collector/collector: $(wildcard hack/monitoring/collector/*)
	cd hack/monitoring/collector && CGO_ENABLED=0 go build -tags remove_all_sd -trimpath -ldflags '-s -w' \
		'-gcflags=all=-N -l -dwarf=false' -o ../../../$@ .
