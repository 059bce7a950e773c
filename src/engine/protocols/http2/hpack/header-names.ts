import { STATIC_FIELDS, STATIC_LENGTH } from './static-table.js';

/**
 * How the values of a header name are indexed (RFC 7541 §6.2). `ADAPTIVE`: when a value is seen twice in a
 * row. `EAGER`: at once. `PLAIN`: not indexed. `NEVER`: marked as never indexed, on any hop.
 */
export const ADAPTIVE = 0;
export const EAGER = 1;
export const PLAIN = 2;
export const NEVER = 3;

/** Names whose values rarely repeat, so looking them up in the table is useless. */
const PLAIN_NAMES =
  'x-request-id traceparent tracestate grpc-message grpc-timeout grpc-status-details-bin range';
/** Names with few distinct values, which are indexed when first seen. */
const EAGER_NAMES =
  ':authority user-agent content-type content-encoding accept accept-encoding accept-language cache-control ' +
  'server vary via te grpc-encoding grpc-accept-encoding grpc-status x-forwarded-proto x-forwarded-host ' +
  'x-forwarded-port x-forwarded-for';
/**
 * RFC 7541 §7.1.3: credentials are never indexed, so that an attacker cannot confirm a guess from the
 * compressed size.
 */
const NEVER_NAMES = 'authorization proxy-authorization cookie set-cookie';

/** The properties of a field name that are the same on every connection. */
export interface HeaderName {
  /** In lower case. */
  readonly text: string;
  /** Index of the name in the static table, 0 for none. */
  readonly staticName: number;
  readonly staticValues: ReadonlyMap<string, number>;
  readonly policy: number;
  /** A small integer for a well-known name, used as an array index. -1 for any other name. */
  readonly id: number;
}

const KNOWN = knownNames();
const NO_VALUES: ReadonlyMap<string, number> = new Map();

function knownNames(): ReadonlyMap<string, HeaderName> {
  const policies = new Map<string, number>();
  for (const [names, policy] of [
    ['cache-status x-trickster-result', ADAPTIVE],
    [PLAIN_NAMES, PLAIN],
    [EAGER_NAMES, EAGER],
    [NEVER_NAMES, NEVER],
  ] as const) {
    for (const name of names.split(' ')) policies.set(name, policy);
  }
  const known = new Map<string, HeaderName & { staticValues: Map<string, number> }>();
  for (let index = 1; index <= STATIC_LENGTH; index++) {
    const text = STATIC_FIELDS[index * 2] ?? '';
    const value = STATIC_FIELDS[index * 2 + 1] ?? '';
    const entry = known.get(text);
    if (entry) entry.staticValues.set(value, index);
    else {
      const policy = policies.get(text) ?? ADAPTIVE;
      const staticValues = new Map(value === '' ? [] : [[value, index]]);
      known.set(text, { text, staticName: index, staticValues, policy, id: known.size });
    }
  }
  for (const [text, policy] of policies) {
    if (!known.has(text))
      known.set(text, { text, staticName: 0, staticValues: new Map(), policy, id: known.size });
  }
  return known;
}

/** Returns the encoding properties of a header name. @param text in lower case. */
export function headerName(text: string): HeaderName {
  return KNOWN.get(text) ?? { text, staticName: 0, staticValues: NO_VALUES, policy: ADAPTIVE, id: -1 };
}
