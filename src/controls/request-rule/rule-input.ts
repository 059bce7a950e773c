import type { RuleInput } from './config.js';
import type { Exchange } from '../../engine/exchange/exchange.js';
import type { RequestHead } from '../../engine/exchange/message/heads.js';
import { queryParam } from '../../engine/routing/query-string.js';

/** Reads the input of a rule. Returns undefined if the request lacks it. */
export type InputReader = (exchange: Pick<Exchange, 'request' | 'caller'>) => string | undefined;

export function compileInput({ source, name, isBase64, part }: RuleInput): InputReader {
  const read = source === 'user' ? userOf : fromHead(readerOf(source, name));
  return (exchange) => {
    let text = read(exchange);
    // `Basic YWxpY2U6…`: the part is encoded, not the whole.
    if (text !== undefined && part) text = text.split(part.delimiter).at(part.index);
    return text !== undefined && isBase64 ? Buffer.from(text, 'base64').toString('utf8') : text;
  };
}

/** The credentials have already been removed from the request. */
const userOf: InputReader = ({ caller }) => caller?.user;

function fromHead(read: (request: RequestHead) => string | undefined): InputReader {
  return ({ request }) => read(request);
}

const PORTS = { http: '80', https: '443' } as const;

function readerOf(
  source: Exclude<RuleInput['source'], 'user'>,
  name: string,
): (request: RequestHead) => string | undefined {
  switch (source) {
    case 'url':
      return ({ scheme, authority, path }) => `${scheme}://${authority}${path}`;
    case 'url_no_params':
      return ({ scheme, authority, path, queryStart }) =>
        `${scheme}://${authority}${path.slice(0, queryStart)}`;
    case 'scheme':
      return ({ scheme }) => scheme;
    case 'host':
      return ({ authority }) => authority;
    case 'hostname':
      return ({ hostname }) => hostname;
    case 'port':
      return ({ authority, scheme }) => /:(\d+)$/.exec(authority)?.[1] ?? PORTS[scheme];
    case 'path':
      return ({ path, queryStart }) => path.slice(0, queryStart);
    case 'params':
      return ({ path, queryStart }) => path.slice(queryStart + 1);
    case 'param':
      return ({ path, queryStart }) => queryParam(path, name, queryStart + 1);
    case 'header':
      return ({ fields }) => fields.get(name.toLowerCase());
  }
}
