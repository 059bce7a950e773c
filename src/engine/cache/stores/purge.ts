import { currentAge, type StoredResponse } from '../stored-response.js';

/** A wish that stored responses be gone. It means those that arrived up to `atMs`, in ms since 1970. */
export type Purge = {
  readonly atMs: number;
  /** Only stale from then on, as if their lifetime had ended: validated before or while they are served. */
  readonly isSoft: boolean;
  /** Only what routes of this namespace have fetched; absent: whatever is meant. */
  readonly namespace?: string;
} & PurgeTarget;

export type PurgeTarget =
  /** `uri` and `prefix` as in {@link StoredResponse.uri}; `host` means all its ports, unless it names one. */
  { readonly by: 'uri' | 'prefix' | 'host' | 'tag'; readonly value: string } | { readonly by: 'everything' };

/** The parts of a response that purges match against. */
export type Purgeable = Pick<StoredResponse, 'uri' | 'arrivedAtMs' | 'tags' | 'namespace'>;

export function isMeant({ uri, arrivedAtMs, tags, namespace }: Purgeable, purge: Purge): boolean {
  if (arrivedAtMs > purge.atMs) return false;
  if (purge.namespace !== undefined && purge.namespace !== namespace) return false;
  switch (purge.by) {
    case 'uri':
      return uri === purge.value;
    case 'prefix':
      return uri.startsWith(purge.value);
    case 'host':
      return isOnHost(uri, purge.value.toLowerCase());
    case 'tag':
      return tags.includes(purge.value);
    case 'everything':
      return true;
  }
}

/** A response after a soft purge: its lifetime ended then. Undefined: it had ended before. */
export function expiredAt(response: StoredResponse, atMs: number): StoredResponse | undefined {
  const { terms } = response;
  const lifetimeMs = currentAge(response, atMs);
  return terms.lifetimeMs > lifetimeMs ? { ...response, terms: { ...terms, lifetimeMs } } : undefined;
}

/** With a port, only that one; in lower case. */
export function isOnHost(uri: string, host: string): boolean {
  const at = uri.indexOf('://') + 3;
  if (!uri.startsWith(host, at)) return false;
  const after = uri[at + host.length];
  return after === undefined || after === '/' || after === '?' || (after === ':' && !hasPort(host));
}

/** An IPv6 address has colons of its own, in brackets. */
function hasPort(host: string): boolean {
  return /:\d+$/.test(host);
}
