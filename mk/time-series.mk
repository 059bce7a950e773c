# Answers from stored series beside those of real servers. Needs apt-get, pip and Go; installs only into build/.

##@ Other programs

.PHONY: e2e-timeseries
e2e-timeseries: build ## compare stored series with real databases; ROUNDS=n PANELS=n SEED=n QUICK=1 DATABASES=influxdb,…
	@npx --no-install tsx hack/time-series/main.ts
