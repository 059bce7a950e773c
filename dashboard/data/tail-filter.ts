/** Applies the tail's filter to requests that arrived under another one. The gateway filters all others. */
import ipaddr from 'ipaddr.js';

import { tailHost, tailStatuses } from '../../src/operations/management/api/tail.js';
import type { TailEntry } from '../../src/shared/ir/tail.js';
import { parseDuration } from '../../src/shared/util/text/duration.js';

const TESTS: Readonly<Record<string, (entry: TailEntry, text: string) => boolean>> = {
  host: ({ host }, text) => tailHost(host) === tailHost(text),
  route: ({ route = '' }, text) => `/${route}`.toLowerCase().endsWith(`/${text.toLowerCase()}`),
  status: ({ status, countsAs = status }, text) =>
    (tailStatuses(text) ?? []).some(([first, last]) => countsAs >= first && countsAs <= last),
  path: ({ path }, text) => readablePath(path).startsWith(readablePath(text)),
  client: ({ client }, text) => isInNetwork(client, text),
  user: ({ user }, text) => user === text,
  id: ({ requestId }, text) => requestId === text,
  'slower-than': ({ durationMs }, text) => durationMs > (parseDuration(text) ?? Infinity),
};

export function matchesFilter(entry: TailEntry, filter: URLSearchParams): boolean {
  return [...filter].every(([name, text]) => text === '' || TESTS[name]?.(entry, text) === true);
}

function isInNetwork(client: string, network: string): boolean {
  if (!ipaddr.isValid(client)) return false;
  const address = ipaddr.process(client);
  const cidr = network.includes('/') ? network : `${network}/${address.kind() === 'ipv4' ? 32 : 128}`;
  if (!ipaddr.isValidCIDR(cidr)) return false;
  const [base, bits] = ipaddr.parseCIDR(cidr);
  return base.kind() === address.kind() && address.match(base, bits);
}

/** Decodes non-Latin text. Escapes of ASCII, and of characters that are invisible or reorder text, stay as they are. */
export function readablePath(path: string): string {
  return path.replaceAll(/(?:%[89a-f][\da-f])+/gi, (escapes) => {
    const bytes = Uint8Array.from(escapes.slice(1).split('%'), (hex) => Number.parseInt(hex, 16));
    const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
    return /[\p{C}\p{Z}\uFFFD]/u.test(text) ? escapes : text;
  });
}
