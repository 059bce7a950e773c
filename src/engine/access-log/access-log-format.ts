import type { ExchangeRecord } from '../exchange/exchange-record.js';
import { ACCESS_LOG_EXTENSIONS, ACCESS_LOG_TOKENS, needsArgument } from './access-log-tokens.js';
import { jsonLine, jsonLineWithUser } from './json-line.js';

/** Formats the log line of one exchange, without the line ending. */
export type AccessLogFormat = (record: ExchangeRecord, time: Date) => string;

const COMMON = '%h %l %u %t "%r" %>s %b';
const NAMED: ReadonlyMap<string, string> = new Map([
  ['common', COMMON],
  ['combined', `${COMMON} "%{Referer}i" "%{User-Agent}i"`],
]);

/**
 * In Apache, `%>s` and `%<s` are the status after and before internal redirects. This gateway has no such
 * redirects.
 */
const TOKEN = /%[<>]?(?:\{([^}]*)\})?([A-Za-z%])|%/g;

/**
 * Compiles `common`, `combined` or `json` (case-insensitive), or a text with tokens. Throws an error that
 * describes the first problem. An explicit `%u` always logs user names. The named formats log them only with
 * `withUsers`.
 */
export function compileAccessLogFormat(format: string, withUsers = false): AccessLogFormat {
  const name = format.trim().toLowerCase();
  if (name === 'json') return withUsers ? jsonLineWithUser : jsonLine;
  const parts: AccessLogFormat[] = [];
  const named = NAMED.get(name);
  const text = (withUsers ? named : named?.replace('%u', '-')) ?? format;
  let end = 0;
  for (const match of text.matchAll(TOKEN)) {
    const [token, argument = '', letter = ''] = match;
    const literal = text.slice(end, match.index);
    end = match.index + token.length;
    const write = letter === '%' ? () => '%' : writerOf(token, letter, argument);
    parts.push((record, time) => literal + escaped(write(record, time)));
  }
  if (parts.length === 0)
    throw new Error('must be json, common, combined or a string of tokens such as %h %r %s');
  const tail = text.slice(end);
  return (record, time) => parts.map((part) => part(record, time)).join('') + tail;
}

function writerOf(token: string, letter: string, argument: string): AccessLogFormat {
  if (letter === 'x') {
    const extension = ACCESS_LOG_EXTENSIONS.get(argument);
    if (extension) return extension.write;
  }
  const known = ACCESS_LOG_TOKENS.get(letter);
  if (known && (known.argument ?? NO_ARGUMENT).test(argument))
    return (record, time) => known.write(record, time, argument);
  throw new Error(`unknown access log token ${token}; use one of ${knownTokens().join(' ')}`);
}

const NO_ARGUMENT = /^$/;

function knownTokens(): readonly string[] {
  return [
    ...[...ACCESS_LOG_TOKENS].map(([letter, token]) => `%${needsArgument(token) ? '{name}' : ''}${letter}`),
    ...[...ACCESS_LOG_EXTENSIONS.keys()].map((name) => `%{${name}}x`),
    '%%',
  ];
}

/** Control characters and quotes come from clients: they must not break lines or fields apart. */
function escaped(value: string): string {
  return /["\\\u0000-\u001f\u007f]/.test(value) ? JSON.stringify(value).slice(1, -1) : value;
}
