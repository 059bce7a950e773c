import { atField, detailed, type Message } from '../../../shared/causes/problem-message.js';
import { FRAMING_NAMES } from '../../../shared/formats/http/header-names.js';
import type { HttpRouteFilter } from '../../apis/gateway/http-filter.js';
import type { HeaderModifier } from '../../apis/gateway/route-filter.js';
import { isUnsupported, writtenValue } from '../../apis/unsupported-value.js';
import { isFieldValue } from '../policies/header-edits.js';
import type { RuleFault } from './http-rule.js';
import { EXTENSION_KINDS, extensionKindOf } from '../references/filter-ref.js';

/**
 * The filters that may occur several times in a list. The others may occur at most once
 * (HTTPRouteRule.Filters).
 */
const REPEATABLE: ReadonlySet<string> = new Set(['RequestMirror', 'ExtensionRef']);

/** HTTPAuthConfig.AllowedResponseHeaders: copying one of these into a request could smuggle another request. */
const CONTROL_HEADERS: ReadonlySet<string> = new Set([
  ...FRAMING_NAMES,
  'authority',
  'expect',
  'host',
  'http2-settings',
  'proxy-authenticate',
  'proxy-authorization',
]);

/** The names that the Gateway API's admission policy accepts. They exclude pseudo-headers such as `:authority`. */
const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]{1,256}$/;

/** Why the headers that an ExternalAuth filter copies from its service are rejected, on a route or a listener. */
export function responseHeadersProblem(externalAuth: HttpRouteFilter['externalAuth']): string | undefined {
  const rejected = (externalAuth?.http?.allowedResponseHeaders ?? [])
    .filter((name) => !HEADER_NAME.test(name) || CONTROL_HEADERS.has(name.toLowerCase()))
    .map((name) => JSON.stringify(name));
  return rejected.length === 0
    ? undefined
    : `ExternalAuth: allowedResponseHeaders must not list control headers or invalid names: remove ${rejected.join(', ')}`;
}

/** The first unsupported part of a list of filters. */
export function findFilterFault(
  filters: readonly HttpRouteFilter[],
  rule: { readonly field: string; readonly prefixOnly: boolean },
): RuleFault | undefined {
  return findIncompatible(filters, rule.field) ?? findUnsupported(filters, rule);
}

function findIncompatible(filters: readonly HttpRouteFilter[], field: string): RuleFault | undefined {
  const types = filters.map(({ type }) => type);
  const repeated = types.find((type, index) => !REPEATABLE.has(type) && types.indexOf(type) !== index);
  if (repeated !== undefined) return incompatible(`${field}: ${repeated} is listed twice`);
  if (types.includes('RequestRedirect') && types.includes('URLRewrite')) {
    return incompatible(`${field}: RequestRedirect and URLRewrite are mutually exclusive`);
  }
  if (types.includes('RequestRedirect') && filters.some(changesLocation)) {
    return incompatible(
      `${field}: ResponseHeaderModifier must not change the Location that RequestRedirect sets`,
    );
  }
  const setsHost = filters.some(({ requestHeaderModifier }) =>
    requestHeaderModifier?.set?.some(({ name }) => name.toLowerCase() === 'host'),
  );
  const rewritesHost = filters.some(({ urlRewrite }) => urlRewrite?.hostname !== undefined);
  return setsHost && rewritesHost
    ? incompatible(`${field}: RequestHeaderModifier and URLRewrite both set the host`)
    : undefined;
}

function changesLocation({ responseHeaderModifier }: HttpRouteFilter): boolean {
  const { set = [], add = [], remove = [] } = responseHeaderModifier ?? {};
  const names = [...set, ...add].map(({ name }) => name).concat(remove);
  return names.some((name) => name.toLowerCase() === 'location');
}

function findUnsupported(
  filters: readonly HttpRouteFilter[],
  { field, prefixOnly }: { readonly field: string; readonly prefixOnly: boolean },
): RuleFault | undefined {
  for (const filter of filters) {
    const problem = newerValue(filter) ?? unsupportedPart(filter, prefixOnly);
    if (problem !== undefined) return { reason: 'UnsupportedValue', cause: atField(field, problem) };
  }
  return undefined;
}

/** A constant of a newer version of the API, anywhere in the filter. */
function newerValue(filter: HttpRouteFilter): string | undefined {
  const { type, requestRedirect, urlRewrite, cors, externalAuth } = filter;
  if (isUnsupported(type)) return `type "${writtenValue(type)}" is not supported`;
  const newer = [
    requestRedirect?.scheme,
    requestRedirect?.statusCode,
    requestRedirect?.path?.type,
    urlRewrite?.path?.type,
    ...(cors?.allowMethods ?? []),
    externalAuth?.protocol,
  ].find(isUnsupported);
  return newer === undefined ? undefined : `${type}: "${writtenValue(newer)}" is not supported`;
}

function unsupportedPart(filter: HttpRouteFilter, prefixOnly: boolean): Message | undefined {
  switch (filter.type) {
    case 'RequestHeaderModifier':
      return modifierProblem(filter.type, filter.requestHeaderModifier, true);
    case 'ResponseHeaderModifier':
      return modifierProblem(filter.type, filter.responseHeaderModifier, false);
    case 'RequestRedirect':
      return pathProblem(filter.type, filter.requestRedirect, prefixOnly);
    case 'URLRewrite':
      return pathProblem(filter.type, filter.urlRewrite, prefixOnly);
    case 'RequestMirror':
      return mirrorProblem(filter);
    case 'ExtensionRef':
      return extensionProblem(filter);
    default:
      return withoutSettings(filter) ?? responseHeadersProblem(filter.externalAuth);
  }
}

function extensionProblem(filter: HttpRouteFilter): Message | undefined {
  if (extensionKindOf(filter) !== undefined) return undefined;
  const { kind = '' } = filter.extensionRef ?? {};
  const problem = EXTENSION_KINDS.includes(kind)
    ? `ExtensionRef ${kind} needs the group trickstercache.org`
    : `ExtensionRef ${kind} is not supported`;
  return detailed(problem, { id: 'UnsupportedExtension' });
}

function withoutSettings({ type, cors, externalAuth }: HttpRouteFilter): string | undefined {
  const settings = type === 'CORS' ? cors : externalAuth;
  return settings ? undefined : `${type} has no settings`;
}

function modifierProblem(
  type: string,
  modifier: HeaderModifier | undefined,
  isRequest: boolean,
): string | undefined {
  if (!modifier) return `${type} lists no headers`;
  const { set = [], add = [], remove = [] } = modifier;
  const names = [...set, ...add].map(({ name }) => name).concat(remove);
  const framing = names.find((name) => FRAMING_NAMES.has(name.toLowerCase()));
  if (framing !== undefined) return `${type} must not change ${framing}`;
  const others = add.map(({ name }) => name).concat(remove);
  if (isRequest && others.some((name) => name.toLowerCase() === 'host')) {
    return `${type} can only set Host, not add or remove it`;
  }
  const bad = [...set, ...add].find(({ value }) => !isFieldValue(value));
  return bad && `${type}: the value of ${bad.name} contains a control character`;
}

function pathProblem(
  type: string,
  filter: HttpRouteFilter['urlRewrite'],
  prefixOnly: boolean,
): string | undefined {
  if (!filter) return `${type} has no settings`;
  const { path } = filter;
  if (path?.type === 'ReplacePrefixMatch' && !prefixOnly) {
    return `${type}: ReplacePrefixMatch requires all matches to be of type PathPrefix`;
  }
  const value = path?.type === 'ReplaceFullPath' ? path.replaceFullPath : path?.replacePrefixMatch;
  if (path && value === undefined) return `${type}: path of type ${path.type} has no value`;
  return value === undefined ? undefined : valueProblem(type, path?.type, value);
}

function valueProblem(type: string, modifier: string | undefined, value: string): string | undefined {
  if (!isFieldValue(value)) return `${type}: the path contains a control character`;
  if (modifier === 'ReplacePrefixMatch' && /[?#]/.test(value)) {
    return `${type}: a prefix replacement must not contain "?" or "#"`;
  }
  return type === 'URLRewrite' && value.includes('#')
    ? `${type}: the path must not contain a fragment ("#")`
    : undefined;
}

function mirrorProblem({ requestMirror }: HttpRouteFilter): string | undefined {
  if (!requestMirror) return 'RequestMirror requires requestMirror';
  const { percent, fraction } = requestMirror;
  if (percent !== undefined && fraction) return 'RequestMirror has both percent and fraction';
  return fraction && fraction.numerator > fraction.denominator
    ? 'RequestMirror: the numerator is greater than the denominator'
    : undefined;
}

function incompatible(cause: string): RuleFault {
  return { reason: 'IncompatibleFilters', cause };
}
