import type { ProviderName } from '../../shared/ir/cache-policy.js';
import type { TrafficSample } from '../../shared/ir/traffic-sample.js';
import { requestTermsOf } from '../cache/semantics/request-terms.js';
import { isIdentified } from '../exchange/exchange-record.js';
import type { Exchange } from '../exchange/exchange.js';
import { hashText } from '../upstream/hash.js';

export type RequestFacts = Pick<
  TrafficSample,
  'client' | 'hasCookie' | 'credential' | 'isIdentified' | 'isReload' | 'provider' | 'refusal'
>;

const CREDENTIAL_WORDS = ['auth', 'token', 'api-key', 'apikey', 'session', 'orgid', 'tenant'];
const MAX_NAME_LENGTH = 64;

export function requestFacts(exchange: Exchange, seed: number): RequestFacts {
  const { method, fields } = exchange.request;
  const terms = requestTermsOf(fields);
  let [credential, identity] = ['', `${exchange.client.address} ${fields.get('user-agent') ?? ''}`];
  fields.forEach((given, value) => {
    const name = given.toLowerCase();
    const isCredential =
      name.length <= MAX_NAME_LENGTH && CREDENTIAL_WORDS.some((word) => name.includes(word));
    if (isCredential) credential = name;
    if (isCredential || name === 'cookie') identity += value;
  });
  return {
    client: hashText(identity, seed),
    hasCookie: fields.has('cookie'),
    credential,
    isIdentified: isIdentified(exchange),
    isReload: terms.noCache || terms.maxAgeMs === 0,
    provider: providerOf(exchange),
    refusal: method !== 'GET' ? 'method' : terms.noStore || fields.has('range') ? 'request' : '',
  };
}

/** Recognizes the range queries of time-series databases. */
function providerOf({ request: { path, queryStart, fields } }: Exchange): ProviderName | undefined {
  const [name, query] = [path.slice(0, queryStart), path.slice(queryStart).toLowerCase()];
  if (name.endsWith('/api/v1/query_range')) return 'prometheus';
  if (name.endsWith('/api/v2/query') || (name.endsWith('/query') && query.includes('db='))) return 'influxdb';
  if (name.endsWith('/render') && (query.includes('target=') || query === '')) return 'graphite';
  return fields.has('x-clickhouse-user') || (name === '/' && query.includes('query=select'))
    ? 'clickhouse'
    : undefined;
}
