/** The kinds of traffic that a setting can meet. `fastcgi` is HTTP/1.1 over TLS to a FastCGI backend. */
export const HTTP_KINDS = [
  'http1',
  'http2',
  'http3',
  'ingress',
  'websocket',
  'websocket2',
  'grpc',
  'fastcgi',
] as const;
export const STREAM_KINDS = ['tcp', 'passthrough', 'terminated', 'udp'] as const;
export const KINDS = [...HTTP_KINDS, ...STREAM_KINDS] as const;
export type Kind = (typeof KINDS)[number];

export const WEBSOCKETS: readonly Kind[] = ['websocket', 'websocket2'];
/** The gateway reads no request or response bodies of these. */
export const TUNNELS: readonly Kind[] = [...WEBSOCKETS, ...STREAM_KINDS];
export const SECURE_KINDS: readonly Kind[] = [
  'http2',
  'http3',
  'websocket2',
  'grpc',
  'fastcgi',
  'passthrough',
  'terminated',
];

export const LISTENERS = ['http', 'https', ...STREAM_KINDS] as const;
export type ListenerName = (typeof LISTENERS)[number];

export function isStream(kind: string): kind is (typeof STREAM_KINDS)[number] {
  return STREAM_KINDS.some((one) => one === kind);
}

export function listenerOf(kind: Kind): ListenerName {
  if (isStream(kind)) return kind;
  return SECURE_KINDS.includes(kind) ? 'https' : 'http';
}

export function without(kinds: readonly Kind[], ...others: readonly Kind[]): readonly Kind[] {
  return kinds.filter((kind) => !others.includes(kind));
}
