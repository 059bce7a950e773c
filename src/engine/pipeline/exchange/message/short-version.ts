/** `2` and `3` for `2.0` and `3.0`, as OpenTelemetry and Envoy write them. HTTP/1 keeps its minor version. */
export function shortVersion(protocol: string): string {
  return protocol.startsWith('1') ? protocol : protocol.slice(0, 1);
}
