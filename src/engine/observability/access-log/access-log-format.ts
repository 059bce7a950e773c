import { fieldText } from '../../../shared/formats/http/field-text.js';
import type { ConnectionRecord } from '../../pipeline/exchange/connection-record.js';
import type { ExchangeRecord } from '../../pipeline/exchange/exchange-record.js';
import {
  escaped,
  escapedLikeNginx,
  ACCESS_LOG_EXTENSIONS,
  ACCESS_LOG_TOKENS,
  needsArgument,
} from './access-log-tokens.js';
import { CONNECTION_TOKENS, jsonEntryOfConnection } from './connection-entry.js';
import { JSON_FIELDS, jsonEntryOf } from './json-entry.js';

/** Formats the log line of one exchange or connection, without the line ending. */
export type AccessLogFormat<R = ExchangeRecord> = (record: R, time: Date) => string;

type Escape = (value: string) => string;

/** Where the values of a line come from, for one type of record. */
interface RecordValues<R> {
  readonly writerOf: (token: string, letter: string, argument: string, escape: Escape) => AccessLogFormat<R>;
  readonly jsonEntryOf: (record: R, time: Date, withUsers: boolean) => object;
}

const OF_EXCHANGES: RecordValues<ExchangeRecord> = { writerOf, jsonEntryOf };
const OF_CONNECTIONS: RecordValues<ConnectionRecord> = {
  writerOf: connectionWriterOf,
  jsonEntryOf: jsonEntryOfConnection,
};

const INGRESS_NGINX = 'ingress-nginx';
const COMMON = '%h %l %u %t "%r" %>s %b';
const NAMED: ReadonlyMap<string, string> = new Map([
  ['common', COMMON],
  ['combined', `${COMMON} "%{Referer}i" "%{User-Agent}i"`],
  [
    INGRESS_NGINX,
    '%h - %u %t "%r" %{status}x %{body_bytes_sent}x "%{Referer}i" "%{User-Agent}i" %{request_length}x %{request_time}x ' +
      '[%{proxy_upstream_name}x] [%{proxy_alternative_upstream_name}x] %{upstream_addr}x %{upstream_response_length}x ' +
      '%{upstream_response_time}x %{upstream_status}x %{req_id}x',
  ],
]);

/** The texts of tokens of which a line consists. */
export function tokenTexts({ format, fields = {} }: LineSettings): readonly string[] {
  const name = format.trim().toLowerCase();
  return name === 'json' ? Object.values(fields) : [NAMED.get(name) ?? format];
}

/** Whether a line has nginx's upstream variables. Backend attempts are recorded for the log only if it does. */
export function logsUpstreams(settings: LineSettings): boolean {
  return tokenTexts(settings).some((text) => /%\{\w*upstream_\w+\}x/.test(text));
}

/**
 * In Apache, `%>s` and `%<s` are the status after and before internal redirects. This gateway has no such
 * redirects.
 */
const TOKEN = /%[<>]?(?:\{([^}]*)\})?([A-Za-z%])|%/g;

/** What `access_log` says about the content of a line. */
export interface LineSettings {
  /** `common`, `combined`, `ingress-nginx` or `json` (case-insensitive), or a text with tokens. */
  readonly format: string;
  /** Whether the named formats include user names. An explicit `%u` always does. */
  readonly users?: boolean;
  /** Further members of a JSON line, each with a text of tokens. */
  readonly fields?: Readonly<Record<string, string>>;
}

/** Throws an error that describes the first problem. */
export function compileAccessLogFormat(settings: LineSettings): AccessLogFormat {
  return compileLine(OF_EXCHANGES, settings);
}

/** The same format for connections. It does not check the tokens. */
export function compileConnectionFormat(settings: LineSettings): AccessLogFormat<ConnectionRecord> {
  return compileLine(OF_CONNECTIONS, settings);
}

function compileLine<R>(
  values: RecordValues<R>,
  { format, users = false, fields = {} }: LineSettings,
): AccessLogFormat<R> {
  const name = format.trim().toLowerCase();
  if (name === 'json') return compileJson(values, fields, users);
  const named = NAMED.get(name);
  const text = (users ? named : named?.replace('%u', '-')) ?? format;
  if (!text.includes('%'))
    throw new Error('must be json, common, combined, ingress-nginx or a string of tokens such as %h %r %s');
  return compileTokens(values, text, name === INGRESS_NGINX ? escapedLikeNginx : escaped);
}

/** Compiles the value of one member of `access_log.fields`. Throws if it has an unknown token. */
export function compileField(text: string): AccessLogFormat {
  return compileTokens(OF_EXCHANGES, text, fieldText);
}

function compileJson<R>(
  values: RecordValues<R>,
  fields: Readonly<Record<string, string>>,
  withUsers: boolean,
): AccessLogFormat<R> {
  const further = Object.entries(fields).map(([name, text]) => ({
    prefix: `,${JSON.stringify(name)}:`,
    write: compileTokens(values, text, fieldText),
  }));
  return (record, time) => {
    const line = JSON.stringify(values.jsonEntryOf(record, time, withUsers));
    if (further.length === 0) return line;
    let members = line.slice(0, -1);
    for (const { prefix, write } of further) {
      const value = write(record, time);
      if (value !== '-') members += prefix + JSON.stringify(value);
    }
    return `${members}}`;
  };
}

/** The names of `access_log.fields` that a JSON line has anyway. */
export function takenNames(fields: Readonly<Record<string, string>>): readonly string[] {
  return Object.keys(fields).filter((name) => Object.hasOwn(JSON_FIELDS, name));
}

/** The headers that texts of tokens name, in lower case: with `i` those of the request, with `o` those of the response. */
export function headersIn(texts: readonly string[], letter: 'i' | 'o'): readonly string[] {
  const tokens = texts.flatMap((text) => [...text.matchAll(TOKEN)]).filter((token) => token[2] === letter);
  return [...new Set(tokens.map(([, name = '']) => name.toLowerCase()))];
}

/** The request headers that `access_log.fields` names. The tail can filter by these alone. */
export function fieldHeadersOf({
  fields = {},
}: {
  readonly fields?: Readonly<Record<string, string>>;
}): readonly string[] {
  return headersIn(Object.values(fields), 'i');
}

function compileTokens<R>(values: RecordValues<R>, text: string, escape: Escape): AccessLogFormat<R> {
  const parts: { readonly literal: string; readonly write: AccessLogFormat<R> }[] = [];
  let end = 0;
  for (const match of text.matchAll(TOKEN)) {
    const [token, argument = '', letter = ''] = match;
    const literal = text.slice(end, match.index);
    end = match.index + token.length;
    const write = letter === '%' ? () => '%' : values.writerOf(token, letter, argument, escape);
    parts.push({ literal, write });
  }
  const tail = text.slice(end);
  return (record, time) => {
    let line = '';
    for (const { literal, write } of parts) line += literal + write(record, time);
    return line + tail;
  };
}

function writerOf(token: string, letter: string, argument: string, escape: Escape): AccessLogFormat {
  if (letter === 'x') {
    const extension = ACCESS_LOG_EXTENSIONS.get(argument);
    if (extension) return (record, time) => escape(extension.write(record, time));
  }
  const meant = ACCESS_LOG_TOKENS.get(letter);
  if (!meant || !(meant.argument ?? NO_ARGUMENT).test(argument))
    throw new Error(`unknown access log token ${token}; use one of ${knownTokens().join(' ')}`);
  const { write, isPlain } = meant;
  const name = argument.toLowerCase();
  return isPlain
    ? (record, time) => write(record, time, name)
    : (record, time) => escape(write(record, time, name));
}

function connectionWriterOf(
  _token: string,
  letter: string,
  argument: string,
  escape: Escape,
): AccessLogFormat<ConnectionRecord> {
  const valueOf = CONNECTION_TOKENS.get(letter === 'x' ? argument : letter);
  return (record, time) => escape(String(valueOf?.(record, time, argument) ?? '-'));
}

const NO_ARGUMENT = /^$/;

function knownTokens(): readonly string[] {
  return [
    ...[...ACCESS_LOG_TOKENS].map(([letter, token]) => `%${needsArgument(token) ? '{name}' : ''}${letter}`),
    ...[...ACCESS_LOG_EXTENSIONS.keys()].map((name) => `%{${name}}x`),
    '%%',
  ];
}
