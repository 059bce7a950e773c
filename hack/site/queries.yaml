# What users of nginx, Varnish and Envoy type, and the page that must be among the first three results.
flush cache: guides/purge
clear cache: guides/purge
how do I invalidate the cache: guides/purge
surrogate key: guides/purge
grace mode: reference/cache-behavior
request coalescing: concepts/caching
proxy_cache_valid: concepts/caching
cache not working: guides/caching
gzip: guides/compression
circuit breaker: guides/concurrency-limit
outlier detection: guides/health-checks
backend probe: guides/health-checks
least_conn: guides/load-balancing
session affinity: guides/sticky-sessions
traffic splitting: guides/routing
traffic shadowing: guides/mirroring
proxy_read_timeout: concepts/timeouts-and-retries
add_header: guides/routing
force https: guides/routing
custom 404 page: guides/error-pages
maintenance page: guides/maintenance
client_max_body_size: guides/rate-limits
dry run: guides/detect-mode
rate limiting: guides/rate-limits
ip whitelist: guides/ip-access
real ip: concepts/client-identity
ssl termination: guides/tls
letsencrypt: guides/automatic-https
mutual tls: guides/client-certificates
ext_authz: guides/external-auth
lua: guides/filters
varnishlog: guides/kubectl-plugin
502 bad gateway: guides/troubleshooting
docker compose: getting-started/standalone
skip releases: guides/upgrade
breaking changes: CHANGELOG
circuit breaking: guides/concurrency-limit
worker_processes: configuration
keepalive_timeout: configuration
trusted_proxies: configuration
maxTTL: reference/cache-policy
