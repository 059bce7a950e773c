import type { Fields } from '../../exchange/message/fields.js';
import type { CachePlan } from '../cache-plan.js';
import { dateOf, initialAge } from '../semantics/lifetime.js';
import type { StoringTerms } from '../semantics/storability.js';
import type { StoredResponse } from '../stored-response.js';
import { selectorsOf } from '../keys/vary.js';
import { withScopeTag } from '../semantics/response-tags.js';

/** A response that arrived and may be stored. */
interface Arrival {
  readonly uri: string;
  readonly status: number;
  readonly terms: StoringTerms;
  readonly tags: readonly string[];
  readonly plan: Pick<CachePlan, 'namespace' | 'policy'>;
  readonly requestFields: Fields;
  readonly requestedAtMs: number;
  readonly receivedAtMs: number;
}

/**
 * Headers that are generated for each response, or are meant for one connection, one client (RFC 9111 §3.1) or an
 * intermediate proxy.
 */
const NEVER_STORED: readonly string[] = [
  'age',
  'content-length',
  'proxy-authenticate',
  'proxy-authentication-info',
  'proxy-authorization',
  'x-trickster-result',
];

/** Builds the stored metadata of a response. The length is omitted because it is known only when the body has ended. */
export function describeResponse(fields: Fields, arrival: Arrival): Omit<StoredResponse, 'length'> {
  const { uri, status, terms, tags, plan, requestFields, requestedAtMs, receivedAtMs } = arrival;
  return {
    uri,
    status,
    terms,
    fields: storedFields(fields, terms.withheld),
    ageAtArrivalMs: initialAge(fields, requestedAtMs, receivedAtMs),
    arrivedAtMs: receivedAtMs,
    dateMs: dateOf(fields, receivedAtMs),
    etag: fields.get('etag'),
    lastModified: fields.get('last-modified'),
    tags: withScopeTag(tags, plan.policy),
    namespace: plan.namespace,
    selectors: selectorsOf(varyOf(fields, plan.policy), requestFields),
  };
}

/** A client must never receive an encoding that it cannot decode, regardless of the policy. */
function varyOf(fields: Fields, { vary }: CachePlan['policy']): readonly string[] {
  const lines = fields.getAll('vary');
  if (vary !== 'ignore') return lines;
  return lines.some((line) => /accept-encoding/i.test(line)) ? ['accept-encoding'] : [];
}

function storedFields(fields: Fields, withheld: readonly string[]): string[] {
  const flat: string[] = [];
  fields.forEach((name, value) => {
    if (!NEVER_STORED.includes(name) && !withheld.includes(name)) flat.push(name, value);
  });
  return flat;
}

/** A 304 must not update these headers, because they describe the body that is already stored (RFC 9111 §3.2). */
const KEPT_BY_304: ReadonlySet<string> = new Set([
  'content-encoding',
  'content-length',
  'content-range',
  'content-type',
  'set-cookie',
]);

/** The stored headers, updated with those of a 304 (RFC 9111 §4.3.4). */
export function updatedFields(stored: StoredResponse, notModified: Fields): string[] {
  const names = new Set<string>();
  const added: string[] = [];
  notModified.forEach((name, value) => {
    if (KEPT_BY_304.has(name)) return;
    names.add(name);
    added.push(name, value);
  });
  const flat: string[] = [];
  for (let i = 0; i + 1 < stored.fields.length; i += 2) {
    const name = stored.fields[i] ?? '';
    if (!names.has(name)) flat.push(name, stored.fields[i + 1] ?? '');
  }
  return [...flat, ...added];
}
