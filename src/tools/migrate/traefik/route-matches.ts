/** Describes how Traefik reads the matches and backends of a route, where that differs from this gateway. */

import type { ClusterSnapshot } from '../../../control-plane/apis/cluster-snapshot.js';
import { checkRe2Syntax } from '../../../shared/formats/regex/metered-regex.js';
import { isRecord } from '../../../shared/util/is-record.js';
import type { Fields } from '../conversion.js';
import { toWholeText } from '../regex-snippets.js';
import type { ServicePort } from '../service-tls.js';
import type { Match } from './precedence.js';

/** Makes the patterns of an HTTPRoute's or a GRPCRoute's match cover the whole text. */
export function withWholePatterns<M extends object>(match: M): M {
  const convert = (value: unknown, anyText?: string): unknown => {
    if (Array.isArray(value)) return value.map((item) => convert(item, anyText));
    const isPattern = isRecord(value) && value['type'] === 'RegularExpression';
    return isPattern && typeof value['value'] === 'string'
      ? { ...value, value: toWholeText(value['value'], anyText) }
      : value;
  };
  // A decoded query parameter may contain a line break.
  const converted = Object.entries(match).map(
    ([key, value]) => [key, convert(value, key === 'queryParams' ? '(?s:.*)' : undefined)] as const,
  );
  return { ...match, ...Object.fromEntries(converted) };
}

/** Traefik searches for the name of a gRPC method, so the rule for `Get` also restricts `GetAll`. */
export function withMethodPrefix(match: Fields): Fields {
  const { method } = match;
  if (!isRecord(method) || typeof method['method'] !== 'string') return match;
  return { ...match, method: { ...method, type: 'RegularExpression', method: `(?:${method['method']}).*` } };
}

/** Traefik drops a match with a pattern that Go refuses, such as one with a lookahead. */
export function findRefusedPattern({ path, headers = [], queryParams = [] }: Match): string | undefined {
  return [path, ...headers, ...queryParams].find(
    ({ type, value }) => type === 'RegularExpression' && !hasRe2Syntax(value),
  )?.value;
}

export function hasRe2Syntax(pattern: string): boolean {
  try {
    checkRe2Syntax(pattern);
    return true;
  } catch {
    return false;
  }
}

/** The highest priority wins. `later` is the number of the route's rules from this one on. */
export function priorityOf(match: Match, hosts: readonly string[], later: number): number {
  const { path, method, headers = [], queryParams = [] } = match;
  const isCatchAll = path.type === 'PathPrefix' && path.value === '/';
  const ofPath = path.type === 'Exact' ? 100_000 : isCatchAll ? 1 : 10_000 + 100 * path.value.length;
  const ofHost = Math.max(0, ...hosts.map(({ length }) => length));
  const ofFields = (method === undefined ? 0 : 1000) + 100 * headers.length + 10 * queryParams.length;
  return ofPath + ofFields + ofHost + later;
}

/** Traefik uses TLS for port 443 and for a port whose name starts with `https`, even without a BackendTLSPolicy. */
export function needsBackendTls(cluster: ClusterSnapshot, { namespace, name, port }: ServicePort): boolean {
  const { Service, BackendTLSPolicy } = cluster;
  const servicePort = Service.get(`${namespace}/${name}`)?.spec.ports.find((one) => one.port === port);
  const usesTls =
    servicePort?.appProtocol === undefined &&
    (port === 443 || servicePort?.name.startsWith('https') === true);
  return (
    usesTls &&
    ![...BackendTLSPolicy.values()].some(
      ({ metadata, spec }) =>
        metadata.namespace === namespace && spec.targetRefs.some((ref) => ref.name === name),
    )
  );
}
