import type { CauseTable } from './cause.js';

/** Why an exchange fails. Some settings replace the status of their cause. */
export const REQUEST_CAUSES = {
  // Routing
  'no-route': {
    status: 404,
    error: 'destination_not_found',
    text: 'no rule matches',
    fix: 'Compare the host and path with the routes, using `explain URL`. `status` shows routes that are not accepted.',
  },
  'no-route-after-rewrite': {
    status: 404,
    text: 'no rule matches the rewritten request',
    fix: 'Check the filters of the listener and the `rewrite` directives of snippets. `explain URL` follows them.',
  },
  'misdirected-request': {
    status: 421,
    text: 'the host belongs to another listener',
    fix: 'The client must open a connection with this host as its TLS server name. Check the server name that a load balancer in front sends.',
  },
  'ambiguous-path': {
    status: 400,
    text: 'the path has several readings, which the rule would treat differently',
    fix: 'Remove escaped slashes and dot segments from the URL.',
  },
  'route-loop': {
    status: 508,
    text: 'the route leads back to the gateway',
    fix: 'Point the backend at the application, not at an address of the gateway.',
  },

  // The configuration
  'invalid-configuration': {
    status: 500,
    error: 'proxy_configuration_error',
    text: 'the rule has an invalid reference or policy, and fails closed',
    fix: 'Correct the object that the message names. Its status and trickster-gateway validate have details.',
  },
  'no-backend': {
    status: 500,
    error: 'proxy_configuration_error',
    text: 'the rule has no backend',
    fix: 'Add a backendRef with a weight above 0, or set `answer` in a traffic policy to respond directly.',
  },
  'ingress-closed': {
    status: 503,
    text: 'an annotation that restricts access cannot be applied, so the Ingress fails closed',
    fix: 'Correct or remove the annotation. `status` and the Events of the Ingress name it.',
  },
  'step-order-conflict': {
    status: 500,
    error: 'proxy_configuration_error',
    text: 'a step has used a header or an identity before ExternalAuth verified it',
    fix: 'List ExternalAuth first in the filters of the rule. `status` names the step.',
  },
  'snippet-failed': {
    status: 500,
    error: 'proxy_configuration_error',
    text: 'a snippet cannot be applied',
    fix: 'Correct the snippet of the policy or Ingress.',
  },

  // Access controls
  'ip-denied': {
    status: 403,
    text: 'the client IP is not allowed',
    fix: 'Check the IP ACL that the log names. Behind a load balancer, add it to `trusted_proxies`.',
  },
  'location-denied': {
    status: 403,
    text: "the client's country or network is not allowed",
    fix: 'Check the GeoIP rule that the log names. Behind a load balancer, add it to `trusted_proxies`.',
  },
  'header-denied': {
    status: 403,
    text: 'a request header is not allowed',
    fix: 'Check the header ACL that the log names.',
  },
  'rate-limited': {
    status: 429,
    text: 'a rate limit is exceeded',
    fix: 'Raise the limit that the log names. Behind a load balancer that is not in `trusted_proxies`, all clients share one IP.',
  },
  unauthenticated: {
    status: 401,
    text: 'the credentials are missing or invalid',
    fix: "Check the client's credentials. The log says which method rejected them.",
  },
  unauthorized: {
    status: 403,
    text: 'authentication or an authorization service denies access',
    fix: 'Check the claims, certificate or address that the policy requires, or the log of the service.',
  },
  'authentication-unavailable': {
    status: 503,
    text: 'the credentials could not be checked',
    fix: 'Check the authentication service, the identity provider or the JWKS URL. The log has the error.',
  },
  'firewall-blocked': {
    status: 403,
    text: 'blocked by the web application firewall',
    fix: '`tail` shows the rules that matched, and the exclusion for a false positive.',
  },
  'firewall-failed': {
    status: 503,
    text: 'the web application firewall could not inspect the request',
    fix: '`tail` shows the problem. Give the gateway more CPU or memory, or set `failOpen`.',
  },
  'filter-denied': {
    status: 403,
    text: 'a filter denies the request',
    fix: 'A TricksterFilter of the rule has sent this status. Check its code.',
  },
  'filter-failed': {
    status: 503,
    text: 'a TricksterFilter failed',
    fix: 'The status of the TricksterFilter has the exception, which gives 500, or the exceeded limit.',
  },
  'snippet-denied': {
    status: 403,
    text: 'a snippet refuses the request',
    fix: 'Check the `return` directives and locations of the snippet. `explain URL` follows them.',
  },

  // Limits
  'body-too-large': {
    status: 413,
    text: 'the request body is too large',
    fix: 'Raise the setting that the response names.',
  },
  'grpc-web-malformed': {
    status: 400,
    text: 'the gRPC-Web body is malformed',
    fix: 'Correct the client. The body must consist of whole messages, in base64 if its type is `application/grpc-web-text`.',
  },
  'cpu-limit': {
    status: 503,
    text: 'the request took too much CPU time',
    fix: 'Simplify the regular expressions, snippets and filters of the rule.',
  },
  overloaded: {
    status: 503,
    text: 'the gateway is overloaded',
    fix: 'Add CPU or replicas to the gateway.',
  },
  'namespace-throttled': {
    status: 503,
    text: 'the namespace uses more than its share of open files',
    fix: 'Look for a hanging backend in that namespace, or raise the limit of open files.',
  },
  'no-sockets': {
    status: 503,
    error: 'connection_limit_reached',
    text: 'the gateway has no sockets left',
    fix: "Raise the gateway's limit of open files, or add replicas.",
  },

  // Backends
  'no-endpoint': {
    status: 503,
    error: 'destination_unavailable',
    text: 'the backend has no ready endpoint',
    fix: "Check the backend's pods, their readiness probes and the Service's selector.",
    standaloneFix: 'Give the Service the annotation `trickstercache.org/endpoint` with HOST:PORT.',
  },
  'endpoint-wait-failed': {
    status: 503,
    error: 'destination_unavailable',
    text: 'no endpoint became ready while the request could wait',
    fix: 'Check why the backend does not start, or raise `queueTimeout` and `queueSize`.',
  },
  'backend-queue-full': {
    status: 503,
    error: 'connection_limit_reached',
    text: "the backend's queue is full",
    fix: 'Scale the backend, or raise its concurrency limit or `queueSize`. Do not add gateway replicas: each one raises the load on the backend.',
  },
  'backend-queue-timeout': {
    status: 503,
    error: 'connection_limit_reached',
    text: "timed out in the backend's queue",
    fix: 'Scale the backend, or raise its concurrency limit or `queueTimeout`. Do not add gateway replicas: each one raises the load on the backend.',
  },
  'backend-refused': {
    status: 503,
    error: 'connection_refused',
    text: "nothing listens on the endpoint's port",
    fix: "Check the Service's `targetPort`.",
    standaloneFix: 'Check that the backend is running, and listens at the address of its endpoint.',
  },
  'backend-connect-timeout': {
    status: 503,
    error: 'connection_timeout',
    text: 'the endpoint did not accept the connection in time',
    fix: 'Check NetworkPolicies and firewalls.',
    standaloneFix: 'Check the address of the endpoint, and firewalls.',
  },
  'backend-unroutable': {
    status: 503,
    error: 'destination_ip_unroutable',
    text: "the endpoint's address cannot be reached",
    fix: 'Check the address, and that the gateway has a route for its IP family.',
  },
  'backend-dns': {
    status: 503,
    error: 'dns_error',
    text: "the backend's name cannot be resolved",
    fix: "Check the name and the cluster's DNS.",
  },
  'backend-connect-failed': {
    status: 503,
    error: 'destination_unavailable',
    text: 'the connection to the endpoint failed',
    fix: 'The log has the error. Check the backend and its endpoints.',
  },
  'backend-certificate': {
    status: 503,
    error: 'tls_certificate_error',
    text: "the backend's certificate was rejected",
    fix: 'Check the CA and hostname in the BackendTLSPolicy.',
  },
  'backend-tls': {
    status: 503,
    error: 'tls_protocol_error',
    text: 'the TLS handshake with the backend failed',
    fix: 'Check that the port expects TLS, and supports the protocol of `appProtocol`.',
  },
  'backend-closed': {
    status: 503,
    error: 'connection_terminated',
    text: 'the backend closed the connection before it responded',
    fix: 'Look for crashes and out-of-memory kills. After GOAWAY, the log has the reason, and `backends.http2Connections` can keep more clients apart.',
  },
  'backend-timeout': {
    status: 504,
    error: 'http_response_timeout',
    text: 'the backend did not respond in time',
    fix: "Scale the backend, or raise the rule's `timeouts`.",
  },
  'client-deadline': {
    status: 504,
    error: 'http_response_timeout',
    text: "the client's own deadline for a gRPC call has passed",
    fix: "Raise the client's deadline (`grpc-timeout`). If it is long enough, check the backend's latency.",
  },
  'backend-invalid-response': {
    status: 502,
    error: 'http_protocol_error',
    text: "the backend's response is not valid HTTP",
    fix: "Check the Service's `appProtocol`, and whether the port expects TLS.",
  },
  'backend-incomplete-response': {
    status: 502,
    error: 'http_response_incomplete',
    text: 'the backend ended its response early',
    fix: 'Look for crashes, and for a timeout in the backend.',
  },
  'accel-redirect': {
    status: 502,
    error: 'proxy_configuration_error',
    text: 'the backend sent X-Accel-Redirect, which is not supported',
    fix: 'Let the application send the file itself, or put an nginx between it and the gateway.',
  },
  'response-not-grpc': {
    status: 502,
    error: 'http_protocol_error',
    text: 'the response to a gRPC-Web call is not gRPC',
    fix: 'None is needed if a policy or an authorization service is meant to send this status. Otherwise check that the backend is a gRPC server.',
  },
  'stream-idle-timeout': {
    text: 'the stream idle timeout expired',
    fix: "Send keep-alive messages, or raise the listener's `stream_idle_timeout`.",
  },
  'compression-failed': {
    text: 'the response cannot be compressed',
    fix: 'Give the gateway more memory.',
  },

  // The cache
  'only-if-cached': {
    status: 504,
    text: 'the request has only-if-cached, and no usable response is cached',
    fix: 'None is needed. The client has asked for this.',
  },
  'revalidation-failed': {
    status: 504,
    text: 'the cached response must be revalidated, but the backend is unavailable',
    fix: '`status` shows why the backend fails. Without `must-revalidate`, the cache may serve the stale response.',
  },
  'revalidation-no-endpoint': {
    status: 504,
    error: 'destination_unavailable',
    text: 'the cached response must be revalidated, but the backend has no ready endpoint',
    fix: 'Check the backend. Without `must-revalidate`, the cache may serve the stale response.',
  },
  'shared-fetch-failed': {
    status: 502,
    error: 'proxy_internal_response',
    text: 'a fetch that the cache made for this request failed',
    fix: '`status` shows why the backend fails.',
  },
  'cached-body-lost': {
    status: 502,
    error: 'proxy_internal_response',
    text: 'the cached body ends early or cannot be read',
    fix: "Look for a backend that aborts downloads, and check the cache's disk.",
  },
  'query-limit': {
    status: 400,
    text: 'the time series query exceeds a limit of its policy',
    fix: 'Shorten the range, or raise the limit that the response names.',
  },
  'purge-invalid': {
    status: 400,
    text: 'the purge request is invalid',
    fix: 'The response names the problem.',
  },
  'purge-denied': {
    status: 403,
    text: 'the client has neither an address nor a token of invalidation.purgeRequests',
    fix: "Add the client's address to `allowFrom`, or send the token.",
  },
  'purge-limit': {
    status: 429,
    text: 'too many purges are in progress',
    fix: 'Send fewer purges at once, or purge by tag.',
  },
} as const satisfies CauseTable;
