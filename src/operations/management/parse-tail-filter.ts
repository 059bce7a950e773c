import { isNetwork } from '../../shared/formats/network/network-list.js';
import type { TailFilter } from '../../shared/ir/tail.js';
import { parseDuration } from '../../shared/util/text/duration.js';
import { tailHost, tailStatuses } from './api/tail.js';

export interface TailFilterContext {
  /** For {@link TailFilter.routePrefixes}. Undefined if the text names no route. */
  routePrefixes(route: string): readonly string[] | undefined;
  /** The form of a path that requests are matched in. Undefined if a request for the path would be refused. */
  normalisedPath(text: string): string | undefined;
  /** The request headers that `access_log.fields` names, in lower case. A filter on others could probe a credential. */
  loggedHeaders(): readonly string[];
}

type Parsed = TailFilter | { readonly problem: string };

/** Reads the values of one parameter. Only `status` and `header` may have several. */
type Parser = (values: readonly [string, ...string[]], context: TailFilterContext) => Parsed;

const PARSERS: Readonly<Record<string, Parser>> = {
  host: ([text]) => {
    const host = tailHost(text);
    return host === undefined
      ? {
          problem:
            'The host filter must be a hostname, such as shop.example.com, without a path or wildcard.',
        }
      : { host };
  },
  route: ([text], context) => {
    const routePrefixes = context.routePrefixes(text);
    return routePrefixes
      ? { routePrefixes }
      : {
          problem:
            'The route filter must be [KIND/]NAMESPACE/NAME, where KIND is Ingress or a kind of route, such as HTTPRoute.',
        };
  },
  status: (values) => {
    const statuses = tailStatuses(values.join(','));
    return statuses
      ? { statuses }
      : { problem: 'The status filter must be status codes or classes, such as 404 or 429,5xx.' };
  },
  path: ([text], context) => {
    const path = /^\/[^?]*$/.test(text) ? context.normalisedPath(text) : undefined;
    return path === undefined
      ? { problem: 'The path filter must be the start of a path without a query, such as /api/.' }
      : { path };
  },
  client: ([client]) =>
    isNetwork(client) ? { client } : { problem: 'The client filter must be an IP address or CIDR.' },
  user: ([user]) => ({ user }),
  header: parseHeaders,
  id: ([requestId]) => ({ requestId }),
  'slower-than': ([text]) => {
    const slowerThanMs = parseDuration(text);
    return slowerThanMs === undefined
      ? { problem: 'The slower-than filter must be a duration, such as 500ms or 2s.' }
      : { slowerThanMs };
  },
};

/** Empty parameters are ignored, because a form sends all of its fields. */
export function parseTailFilter(parameters: URLSearchParams, context: TailFilterContext): Parsed {
  let filter: TailFilter = {};
  for (const [name, parse] of Object.entries(PARSERS)) {
    const [first, ...others] = parameters.getAll(name).filter((text) => text !== '');
    const parsed = first === undefined ? {} : parse([first, ...others], context);
    if ('problem' in parsed) return parsed;
    filter = { ...filter, ...parsed };
  }
  return filter;
}

function parseHeaders(lines: readonly string[], context: TailFilterContext): Parsed {
  if (!lines.every((line) => line.includes(':')))
    return { problem: 'The header filter must be NAME:VALUE, such as X-Tenant:acme.' };
  const headers = lines.map((line) => {
    const colon = line.indexOf(':');
    return { name: line.slice(0, colon).trim().toLowerCase(), value: line.slice(colon + 1).trim() };
  });
  const unlogged = headers.find(({ name }) => !context.loggedHeaders().includes(name));
  if (!unlogged) return { headers };
  return {
    problem: `The header filter takes only headers that access_log.fields names. An operator can add %{${unlogged.name}}i there.`,
  };
}
