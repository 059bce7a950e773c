const FRAMING: ReadonlySet<string> = new Set([
  'host',
  'content-length',
  'transfer-encoding',
  'connection',
  'keep-alive',
  'proxy-connection',
  'upgrade',
  'te',
  'trailer',
]);

/** Framing is the codecs', and `host` is the authority, which is always passed. */
export function isForwardable(name: string): boolean {
  return !FRAMING.has(name);
}

/** They ask for a part of the content or for a change of it, and a query of the gateway's own is another one. */
export function isAboutContent(name: string): boolean {
  return /^(if-.*|range|expect|content-.*)$/.test(name);
}

/** Names as they are compared, without those that nobody may pass. */
export function forwardableNames(names: readonly string[]): readonly string[] {
  return [...new Set(names.map((name) => name.toLowerCase()))].filter(isForwardable);
}
