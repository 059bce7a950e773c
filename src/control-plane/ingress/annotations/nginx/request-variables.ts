/** nginx variables that identify a client, and their names in a policy. */
const KEYS: ReadonlyMap<string, string> = new Map([
  ['remote_addr', 'client_ip'],
  ['binary_remote_addr', 'client_ip'],
  ['the_real_ip', 'client_ip'],
  ['host', 'host'],
  ['http_host', 'host'],
  ['best_http_host', 'host'],
]);

/** The names of the variables in a text, without `$` and braces. */
export function variablesIn(text: string): readonly string[] {
  return [...text.matchAll(/\$\{?(\w+)/g)].map(([, name = '']) => name);
}

/**
 * Converts an nginx variable to a key for rate limits, load balancing or cached auth decisions: `client_ip`,
 * `host`, `header:NAME`, `cookie:NAME` or `query:NAME`. Returns undefined for any other variable.
 */
export function requestKeyOf(variable: string): string | undefined {
  const known = KEYS.get(variable);
  if (known !== undefined) return known;
  const [, kind, name = ''] = /^(http|cookie|arg)_(\w+)$/.exec(variable) ?? [];
  if (kind === 'http') return `header:${name.replaceAll('_', '-')}`;
  if (kind === 'cookie') return `cookie:${name}`;
  return kind === 'arg' ? `query:${name}` : undefined;
}

/** The variables that are the same for all requests of a path, and so need no snippet. */
export const ROUTE_VARIABLE = /\$\{?(namespace|ingress_name|service_name|service_port)\b\}?/g;
