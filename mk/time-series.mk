# Answers from stored series beside those of real servers. Needs apt-get and Go; installs nothing.

.PHONY: e2e-timeseries
e2e-timeseries: build ## compare stored series with real databases; ROUNDS=n PANELS=n SEED=n QUICK=1 DATABASES=influxdb,…
	@npx --no-install tsx hack/time-series/main.ts
