import type { CauseTable } from './cause.js';

const MORE_MEMORY = "Raise `engine.memory_budget_bytes` or the container's memory limit, or add replicas.";

/** Why an HTTP/3 stream or a QUIC connection ends. */
export const HTTP3_CAUSES = {
  'quic-connection-refused': {
    text: 'there is no room for another QUIC connection, so the client falls back to TCP',
    fix: `Check \`connections_limit\`. ${MORE_MEMORY}`,
  },
  'quic-handshake-timeout': {
    text: 'the QUIC handshake took too long',
    fix: 'Check that UDP replies reach the client. For very slow links, raise `read_header_timeout`.',
  },
  'quic-handshake-failed': {
    text: 'the QUIC handshake failed',
    fix: "Check that the server name has HTTP/3, and that the client's certificate is valid if one is required.",
  },
  'quic-idle-timeout': {
    text: 'the QUIC client stopped acknowledging packets',
    fix: 'Nothing is needed: the client has left, or has lost its network.',
    isRoutine: true,
  },
  'quic-idle-evicted': {
    text: 'an idle QUIC connection made room for others',
    fix: 'Its client reconnects. More memory keeps more connections open.',
    isRoutine: true,
  },
  'quic-memory-budget': {
    text: 'the memory budget has no room for an upload that waits for its backend',
    fix: `Find the backend that reads slowly. ${MORE_MEMORY}`,
  },
  'quic-flow-control-lost': {
    text: "cancelled uploads have used up part of the connection's flow control window",
    fix: 'Nothing is needed: the client sends later requests on a new connection.',
    isRoutine: true,
  },
  'quic-port-changed': {
    text: "the client's port changed, and its datagrams now arrive at another worker",
    fix: 'Nothing is needed: open requests complete, and the client sends later ones on a new connection.',
    isRoutine: true,
  },
  'quic-address-changed': {
    text: 'a datagram of a QUIC connection came from another IP address, and was dropped',
    fix: 'The client must reconnect. If this is frequent, check that the load balancer keeps the source address of a UDP flow.',
  },
  'quic-internal-error': {
    text: 'the gateway failed while it served a QUIC connection',
    fix: 'Report the error that the log shows after `HTTP/3 connection failed`.',
  },
  'http3-drained': {
    text: 'the listener has changed, or the gateway is shutting down',
    fix: 'Nothing is needed: open requests complete, and the client sends later ones on a new connection.',
    isRoutine: true,
  },
  'http3-keep-alive-timeout': {
    text: 'the HTTP/3 connection had no request for too long',
    fix: 'Raise `keep_alive_timeout` to keep connections open for longer.',
    isRoutine: true,
  },
  'http3-request-rejected': {
    text: 'a request arrived after GOAWAY',
    fix: 'Nothing is needed: the client may repeat it on a new connection.',
    isRoutine: true,
  },
  'http3-protocol-error': {
    text: 'the client broke the HTTP/3, QPACK or QUIC protocol',
    fix: 'Update the client, or let it use TCP.',
  },
  'http3-control-flood': {
    text: 'the client has too many unidirectional streams open, or sent a huge control frame',
    fix: 'Block the client if this continues.',
    isAbuse: true,
  },
  'http3-reset-flood': {
    text: 'the client cancels requests so fast that its new ones are delayed',
    fix: 'Block the client if this continues.',
    isAbuse: true,
  },
  'http3-incomplete-request': {
    text: 'the request has no headers, a body of another length than `Content-Length`, or invalid trailers',
    fix: 'Correct the client.',
  },
  'http3-header-timeout': {
    text: 'the request headers took too long',
    fix: 'For very slow links, raise `read_header_timeout`.',
  },
  'http3-write-timeout': {
    text: 'the client acknowledges nothing of the response',
    fix: "Check the client's network.",
  },
  'http3-linger-timeout': {
    text: 'the client did not finish an upload that already has its response',
    fix: 'Nothing is needed: the response was sent.',
    isRoutine: true,
  },
  'http3-header-memory': {
    text: 'the memory budget has no room for large request headers',
    fix: MORE_MEMORY,
  },
} as const satisfies CauseTable;
