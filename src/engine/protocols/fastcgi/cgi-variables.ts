import { posix } from 'node:path';
import { isAlias } from '../../../shared/formats/http/header-names.js';
import { withRemainingParameters } from '../../../shared/formats/http/remaining-parameters.js';
import type { FastCgi } from '../../../shared/ir/upstream.js';
import type { RequestSender } from '../../pipeline/exchange/backend/upstream.js';
import type { RequestHead } from '../../pipeline/exchange/message/heads.js';
import { PSEUDONYM } from '../../pipeline/exchange/message/own-fields.js';
import { perObject } from '../../../shared/util/lazy.js';
import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';

/**
 * Converts a request to the meta-variables of RFC 3875 section 4.1, plus those that applications expect from web
 * servers.
 */
export function cgiVariables(
  head: RequestHead,
  sender: RequestSender | undefined,
  settings: FastCgi,
): ReadonlyMap<string, string> {
  const path = decodePath(head.path.slice(0, head.queryStart));
  const variables = fieldVariables(head)
    .set('GATEWAY_INTERFACE', 'CGI/1.1')
    .set('SERVER_SOFTWARE', PSEUDONYM)
    .set('SERVER_PROTOCOL', `HTTP/${head.protocol}`)
    .set('SERVER_NAME', head.hostname)
    .set('REQUEST_METHOD', head.method)
    .set('REQUEST_SCHEME', head.scheme)
    .set('REQUEST_URI', head.path)
    .set('DOCUMENT_URI', path);
  const { SCRIPT_NAME, PATH_INFO } = scriptVariables(path, settings);
  variables.set('SCRIPT_NAME', SCRIPT_NAME);
  if (PATH_INFO !== undefined) variables.set('PATH_INFO', PATH_INFO);
  variables
    .set('QUERY_STRING', head.path.slice(head.queryStart + 1))
    .set('CONTENT_TYPE', head.fields.get('content-type') ?? '')
    .set('CONTENT_LENGTH', head.contentLength > 0 ? String(head.contentLength) : '')
    .set('HTTP_HOST', head.authority)
    // PHP refuses requests without it.
    .set('REDIRECT_STATUS', '200');
  if (head.scheme === 'https') variables.set('HTTPS', 'on');
  if (sender)
    variables
      .set('REMOTE_ADDR', sender.client.address)
      .set('REMOTE_PORT', String(sender.context.remotePort))
      .set('SERVER_ADDR', sender.context.localAddress)
      .set('SERVER_PORT', String(sender.client.port));
  // A parameter that the cache or a login has removed must stay removed, because it is not in the cache key.
  const valueOf = (name: string): string =>
    name === 'ORIGINAL_URI'
      ? withRemainingParameters(sender?.originalPath ?? head.path, head.path.slice(head.queryStart))
      : (variables.get(name) ?? '');
  // No parameter sees the value of another, so all are expanded before the first is set.
  const params = paramsOf(settings);
  const values = params.map(({ parts }) =>
    parts.reduce((text, part, index) => text + (index % 2 === 0 ? part : valueOf(part)), ''),
  );
  params.forEach(({ name }, index) => variables.set(name, values[index] ?? ''));
  return variables;
}

/** The configured parameters. Their parts alternate between text and the name of a variable. */
const paramsOf = perObject(({ params = {} }: FastCgi) =>
  Object.entries(params).map(([name, text]) => ({
    name,
    parts: Buffer.from(text)
      .toString('latin1')
      .split(/\$\{(\w+)\}/),
  })),
);

/** RFC 3875 sections 4.1.5 and 4.1.13. */
export function scriptVariables(
  path: string,
  { index = '', scriptSuffix }: FastCgi,
): { readonly SCRIPT_NAME: string; readonly PATH_INFO?: string } {
  const at = scriptSuffix === undefined ? -1 : path.indexOf(`${scriptSuffix}/`);
  if (at < 0) return { SCRIPT_NAME: path.endsWith('/') ? path + index : path };
  const end = path.indexOf('/', at);
  return { SCRIPT_NAME: path.slice(0, end), PATH_INFO: path.slice(end) };
}

/**
 * The path may name a file, so it must have the segments that routes and access controls saw, and no parent segment.
 */
export function decodePath(path: string): string {
  const decoded = path.replace(/%(?!2f|00)([0-9a-f]{2})/gi, (_all, hex: string) =>
    String.fromCharCode(parseInt(hex, 16)),
  );
  return posix.normalize(`/${decoded}`);
}

/** The variable of each usual header name, or `''` if the header is not passed on. */
const variableNames = new BoundedMap<string>(256);
const LONGEST_KEPT_NAME = 64;

function variableOf(name: string): string {
  let variable = variableNames.get(name);
  if (variable !== undefined) return variable;
  // `x_user` would be mistaken for `x-user`, and libraries treat HTTP_PROXY as a setting (CVE-2016-5385).
  variable = isAlias(name) || name === 'proxy' ? '' : `HTTP_${name.toUpperCase().replaceAll('-', '_')}`;
  if (name.length <= LONGEST_KEPT_NAME) variableNames.set(name, variable);
  return variable;
}

function fieldVariables({ fields }: RequestHead): Map<string, string> {
  const variables = new Map<string, string>();
  fields.forEach((name, value) => {
    const variable = variableOf(name);
    if (variable === '') return;
    const before = variables.get(variable);
    variables.set(
      variable,
      before === undefined ? value : `${before}${name === 'cookie' ? ';' : ','} ${value}`,
    );
  });
  return variables;
}
