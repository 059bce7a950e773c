configuration: {}
statuses: []
events:
  - 'Warning ConfigMap infra/nginx IgnoredSetting: data["use-forwarded-headers"] is ignored: use listeners.default.trusted_proxies in the configuration file'
  - 'Warning ConfigMap infra/nginx IgnoredSetting: data["worker-cpu-affinity"] is ignored: the gateway has no such setting'
