import { hasAccessRestriction } from '../../../snippets/directive-kinds.js';
import {
  allDirectives,
  parseDirectives,
  toDirective,
  type Directive,
} from '../../../snippets/parse-directives.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { ReadingContext } from '../dialect.js';
import type { IngressFeatures, SnippetPart } from '../ingress-features.js';
import { readSnippetLimits } from './snippet-limits.js';

/** In `http-snippet`, these only define something that other directives can refer to. */
const DEFINITIONS = /^(geoip2?|upstream|types|(lua|init)_\w+)$/;
/** ingress-nginx sets this directive in every location, so the one in `http-snippet` never runs. */
const REPLACED = /^rewrite_by_lua(_block|_file)?$/;
const VARIABLE_DEFINITIONS = /^(map|geo|split_clients)$/;

/**
 * Parses the snippets of the ConfigMap, and then the snippet annotations. They are compiled later, once all
 * Ingresses of a host are known.
 *
 * @example
 * // in:  configuration-snippet: "deny all;"
 * // out: snippets: [{ context: 'location', directives: [{ name: 'deny', words: ['all'], … }], … }]
 */
export function readSnippets(annotations: AnnotationReader, reading: ReadingContext): IngressFeatures {
  const [http] = readSnippet(annotations, 'http-snippet', 'server', annotations.setting('http-snippet'));
  const global = (name: string, context: SnippetPart['context']) =>
    readSnippet(annotations, name, context, annotations.setting(name)).map((part) => ({
      ...part,
      isGlobal: true,
    }));
  const own = (name: string, context: SnippetPart['context']) =>
    readSnippet(annotations, name, context, annotations.own(name));
  const { parts, rateLimits } = readSnippetLimits(
    [
      ...(http ? splitHttpSnippet(http, annotations) : []),
      ...global('server-snippet', 'server'),
      ...global('location-snippet', 'location'),
      ...own('server-snippet', 'server'),
      ...own('configuration-snippet', 'location'),
    ],
    http?.directives ?? [],
    annotations,
  );
  const grantedServices = parts.flatMap((part) => grantedServicesOf(part, reading));
  return {
    snippets: parts,
    ...(rateLimits.length > 0 && { traffic: { rateLimits } }),
    ...(grantedServices.length > 0 && { grantedServices }),
  };
}

const SERVICE_HOST = /^(?:https?:\/\/)?([a-z\d-]{1,63})\.([a-z\d-]{1,63})(?:\.svc\b|[:/$]|$)/;

/**
 * The Services of other namespaces that `proxy_pass` may use. A snippet of the ConfigMap is the operator's
 * own choice, so it needs no ReferenceGrant.
 */
function grantedServicesOf(
  { directives, isGlobal }: SnippetPart,
  context: ReadingContext,
): readonly string[] {
  const all = allDirectives(directives);
  const usesVariables = all.some(
    ({ name, words }) => name === 'proxy_pass' && /^(\w+:\/\/)?\$/.test(words[0] ?? ''),
  );
  return all.flatMap(({ name: directive, words }) => {
    const text = directive === 'proxy_pass' ? words[0] : directive === 'set' && usesVariables ? words[1] : '';
    const [, name, namespace = context.namespace] = SERVICE_HOST.exec(text ?? '') ?? [];
    if (name === undefined || namespace === context.namespace) return [];
    return isGlobal === true || context.mayReference({ kind: 'Service', namespace, name })
      ? [`${namespace}/${name}`]
      : [];
  });
}

/**
 * Parses one snippet. After a syntax error, the Ingress fails closed if the snippet seems to restrict access.
 */
export function readSnippet(
  annotations: AnnotationReader,
  name: string,
  context: SnippetPart['context'],
  text: string | undefined,
): readonly SnippetPart[] {
  if (text === undefined) return [];
  const parsed = parseDirectives(text);
  const origin = annotations.originOf(name, text);
  if ('directives' in parsed) return [{ context, origin, directives: parsed.directives }];
  const isGuard = context === 'auth' || (name !== 'http-snippet' && hasAccessRestriction(text));
  annotations.report({ ...origin, type: 'invalid', message: `has a syntax error: ${parsed.error}`, isGuard });
  // A broken server snippet closes the whole host, so that the host's other Ingresses cannot bypass it.
  return isGuard && context === 'server'
    ? [{ context, origin, directives: [toDirective('return', '503')] }]
    : [];
}

function splitHttpSnippet(part: SnippetPart, annotations: AnnotationReader): readonly SnippetPart[] {
  const having = (test: (directive: Directive) => boolean) => part.directives.filter(test);
  if (having(({ name }) => name === 'server').length > 0)
    annotations.refuseDefault(
      'http-snippet',
      'has a server block, which is not served: write an Ingress for it',
    );
  const isVariable = ({ name }: Directive): boolean => VARIABLE_DEFINITIONS.test(name);
  const inherited = having(
    (one) =>
      one.name !== 'server' && !isVariable(one) && !DEFINITIONS.test(one.name) && !REPLACED.test(one.name),
  );
  return [
    { ...part, isGlobal: true, context: 'http', directives: having(isVariable) },
    { ...part, isGlobal: true, directives: inherited },
  ];
}
