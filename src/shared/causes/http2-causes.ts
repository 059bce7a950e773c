import type { CauseTable } from './cause.js';

/** Why an HTTP/2 stream or connection ends, towards clients and backends. */
export const HTTP2_CAUSES = {
  'http2-connection-error': {
    text: 'the peer violated HTTP/2 in a way that ends the connection',
    fix: 'The detail names the frame. If a backend does not speak HTTP/2, correct the `appProtocol` of its Service port.',
  },
  'http2-stream-error': {
    text: 'the peer violated HTTP/2 on one stream',
    fix: 'The detail names the fault. Correct the client or backend that sent it.',
  },
  'http2-too-many-streams': {
    text: 'the client opened more streams than the connection allows',
    fix: 'The client may repeat the request. If this is frequent, raise `max_concurrent_streams` of the listener.',
  },
  'http2-header-block-too-large': {
    text: 'a header block exceeds 256 KiB, so the connection is closed',
    fix: 'Make the client or backend send smaller headers or trailers. Messages may have 64 KiB of them.',
  },
  'http2-header-timeout': {
    text: 'timed out waiting for the first SETTINGS, or for the rest of a header block',
    fix: 'For slow clients, raise `read_header_timeout` of the listener. A backend has 60 s.',
  },
  'http2-stream-stalled': {
    text: 'the client read nothing of one response for 60 s',
    fix: 'The client has paused this stream, and can request the rest with `Range`. Its other streams continue.',
  },
  'http2-backend-silent': {
    text: 'the backend sent no frame for 60 s, although it was probed',
    fix: 'The process of the backend is blocked, or its node is lost. Check its logs and its CPU limit.',
  },
  'http2-backend-goaway': {
    text: 'the backend sent GOAWAY with an error, or closed the connection after GOAWAY while requests were open',
    fix: "The detail has the backend's reason. If one client provokes it, raise `backends.http2Connections` so that fewer clients share a connection.",
  },
  'http2-frame-flood': {
    text: 'the peer sent too many frames that serve no request',
    fix: 'Block the client if this persists.',
    isAbuse: true,
  },
  'http2-too-many-resets': {
    text: 'the client reset too many streams right after opening them, so new ones are refused',
    fix: 'The client may repeat the request. Check whether a slow backend makes it miss short deadlines.',
  },
  'http2-rapid-reset': {
    text: 'the client kept opening streams at a high rate while they were refused for its resets',
    fix: 'Block the client if this persists.',
    isAbuse: true,
  },
  'http2-unread-frames': {
    text: 'the peer provokes frames and does not read them',
    fix: 'Block the client if this persists.',
    isAbuse: true,
  },
} as const satisfies CauseTable;
