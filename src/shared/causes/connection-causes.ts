import type { CauseTable } from './cause.js';

/** Why an HTTP/1.1, TCP or TLS connection ends. The timeouts and the limits of open files apply to HTTP/2 as well. */
export const CONNECTION_CAUSES = {
  'connections-limit': {
    text: 'the listener has reached its limit of connections',
    fix: 'Raise `connections_limit` of the listener, or add replicas.',
  },
  'listener-removed': {
    text: 'the connection was accepted just as its listener was removed',
    fix: 'Nothing is needed, unless the listener was removed by mistake.',
    isRoutine: true,
  },
  'proxy-header-invalid': {
    text: 'the connection does not begin with a valid PROXY header',
    fix: 'Enable the PROXY protocol at the load balancer, or disable `proxy_protocol` of the listener.',
  },
  'proxy-header-untrusted': {
    text: 'a PROXY header is ignored, because its sender is not in trusted_proxies',
    fix: 'Add the load balancer to `trusted_proxies`.',
    isWarning: true,
  },
  'proxy-header-timeout': {
    text: 'timed out waiting for the PROXY header',
    fix: 'Enable the PROXY protocol at the load balancer, or raise `read_header_timeout` of the listener.',
  },
  'tls-invalid-hello': {
    text: 'the connection does not begin with a TLS ClientHello of at most 16 KiB',
    fix: 'Use `https://` on this port. If the load balancer sends a PROXY header, enable `proxy_protocol` of the listener.',
  },
  'tls-no-listener': {
    text: 'no listener with a usable certificate or route matches the server name',
    fix: 'Compare the name with the hostnames of the listeners and TLSRoutes, and check their conditions with `status`.',
  },
  'tls-handshake-failed': {
    text: 'the TLS handshake with the client failed',
    fix: "The detail has OpenSSL's reason. Check the TLS versions, the ciphers and the certificates of both sides.",
  },
  'tls-handshake-timeout': {
    text: 'the client did not finish the TLS handshake in time',
    fix: 'If clients need longer, raise `read_header_timeout` of the listener.',
  },
  'request-header-timeout': {
    status: 408,
    text: 'timed out reading the request headers',
    fix: 'For slow clients, raise `read_header_timeout` of the listener.',
  },
  'request-body-timeout': {
    status: 408,
    text: 'the client sent nothing of the request body for 60 s',
    fix: 'Check the network of the client, and that it sends as many bytes as `Content-Length` announces.',
  },
  'send-timeout': {
    text: 'the peer accepted no byte for 60 s',
    fix: 'The client or backend has stopped reading, or its network has failed.',
  },
  'lingering-timeout': {
    text: 'the client did not finish an upload whose response is complete',
    fix: 'Have clients send `Expect: 100-continue` with large uploads.',
    isRoutine: true,
  },
  'keep-alive-timeout': {
    text: 'the client sent no request in time',
    fix: 'Set `keep_alive_timeout` higher than the idle timeout of a load balancer in front. The first request has `read_header_timeout`.',
    isRoutine: true,
  },
  'connection-drained': {
    text: 'the connection closes after its requests, for a shutdown or a change of its listener',
    fix: 'Nothing is lost. The client opens a new connection.',
    isRoutine: true,
  },
  'backend-connection-unused': {
    text: 'a connection to a backend is idle, or takes no new requests (after GOAWAY, a silence or a change) and has finished its last',
    fix: 'Nothing is lost. The gateway opens a new connection when it needs one.',
    isRoutine: true,
  },
  'backend-unsolicited-data': {
    text: 'the backend sent bytes on an idle connection',
    fix: 'A 408 before closing is harmless. Otherwise the backend sends more than its `Content-Length`, or a body for HEAD.',
  },
  'request-trailers-too-large': {
    status: 503,
    error: 'proxy_internal_response',
    text: 'the trailers of the request cannot be encoded for an HTTP/1.1 backend',
    fix: 'Make the client send smaller trailers.',
  },
  'address-denied': {
    text: 'the client IP of a TCP or TLS connection or a UDP session is not allowed',
    fix: 'Check the IP ACL or GeoIP rule that the log names. Behind a load balancer, use the PROXY protocol, or preserve the client IP.',
  },
  'address-list-invalid': {
    text: 'an IP ACL or GeoIP rule of the TCP, TLS or UDP listener cannot be applied, so the listener fails closed',
    fix: 'Correct the policy, file or database that the log names. `status` has details.',
  },
  'tcp-no-backend': {
    text: 'the TCP or TLS route has no valid backend with an endpoint',
    fix: 'Check the conditions of the route, and that its Service has ready endpoints.',
  },
  'tcp-connect-failed': {
    text: 'no endpoint of the TCP or TLS route accepted the connection',
    fix: 'Check that the pods listen on the target port, and that no NetworkPolicy blocks the gateway.',
    standaloneFix: 'Check that the backend is running, and listens at the address of its endpoint.',
  },
  'tcp-endpoint-removed': {
    text: 'the endpoint of the connection was removed 60 s ago',
    fix: 'Let the client reconnect, or have the backend close its sessions when it terminates.',
  },
  'tcp-idle-timeout': {
    text: 'no byte was relayed within the stream idle timeout',
    fix: 'Raise `stream_idle_timeout` of the listener, or have the application send heartbeats.',
    isRoutine: true,
  },
  'peer-unreachable': {
    text: 'the peer stopped acknowledging data and TCP keepalive probes',
    fix: 'The host or the network of the peer has failed. Clients that change networks cause this regularly.',
    isRoutine: true,
  },
  'open-files-idle': {
    text: 'an idle connection is closed, because few open files are left',
    fix: 'Raise the limit of open files, or add replicas.',
  },
  'open-files-limit': {
    text: 'a new connection is closed, because no open files are left',
    fix: 'Raise the limit of open files, or add replicas.',
  },
  'open-files-share': {
    text: 'the namespace uses more than its share of open files',
    fix: 'Raise the limit of open files, or find the backend of this namespace that does not respond.',
  },
  'memory-limit': {
    status: 503,
    error: 'connection_limit_reached',
    text: 'the buffers of running transfers have brought the container close to its memory limit',
    fix: 'Raise the memory limit, add replicas, or make the cache smaller.',
  },
  'shutdown-timeout': {
    text: 'the connection was still in use when the time for draining ended',
    fix: 'Raise `shutdown_drain_timeout` and the termination grace period, or let the client reconnect.',
  },
} as const satisfies CauseTable;
