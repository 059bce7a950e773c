import type { Ingress } from '../../../apis/ingress/ingress.js';
import { toDirective, type Directive } from '../../../snippets/parse-directives.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';
import type { ReadingContext } from '../dialect.js';
import { readLocation } from './location.js';

/** Any variable but the groups `$1` to `$9`. */
const OTHER_VARIABLE = /\$(?![0-9])/;

/** `rewrite-target` with `x-forwarded-prefix`, and `use-regex`. */
export function readRewrite(
  annotations: AnnotationReader,
  ingress: Ingress,
  { settings }: ReadingContext,
): IngressFeatures {
  const areRegex = annotations.flag('use-regex') ?? false;
  const prefix = annotations.text('x-forwarded-prefix');
  const target = annotations.text('rewrite-target');
  if (target === undefined) return areRegex ? { paths: { areRegex } } : {};
  const paths = { areRegex, target };
  if (
    settings.nginxStrict !== true &&
    !OTHER_VARIABLE.test(`${target} ${prefix ?? ''}`) &&
    !snippetRewrites(annotations)
  )
    return { paths, ...asRewriter(target, prefix) };
  const directives = [
    ...rewriteDirectives(ingress, target),
    ...(prefix === undefined ? [] : [toDirective('proxy_set_header', 'X-Forwarded-Prefix', prefix)]),
  ];
  return {
    paths,
    snippets: [{ context: 'location', origin: annotations.originOf('rewrite-target'), directives }],
  };
}

/** In nginx the annotation is a `rewrite` after the snippet, so a `break` there skips it. */
function snippetRewrites(annotations: AnnotationReader): boolean {
  const snippets = [annotations.setting('location-snippet'), annotations.own('configuration-snippet')];
  return /\b(rewrite|break)\b/.test(snippets.join('\n'));
}

function rewriteDirectives({ spec }: Ingress, target: string): readonly Directive[] {
  const paths = (spec.rules ?? []).flatMap(({ http }) => (http?.paths ?? []).map(({ path }) => path || '/'));
  return [...new Set(paths)]
    .sort((a, b) => b.length - a.length)
    .map((path) =>
      toDirective('rewrite', `(?i)^${path}`, path === target ? '$uri' : withSlash(target), 'break'),
    );
}

function withSlash(target: string): string {
  return /^(https?:|[/$])/.test(target) ? target : `/${target}`;
}

/** The common case needs no snippet. A target with a host is a redirect. */
function asRewriter(target: string, prefix: string | undefined): IngressFeatures {
  const location = /^https?:/.test(target) ? readLocation(target) : undefined;
  const { path = '/', ...origin } = location ?? { path: target.startsWith('/') ? target : `/${target}` };
  return {
    requestRewriter: [
      // The prefix is built from the path that the client sent, so it comes first.
      ...(prefix === undefined ? [] : [['header', 'expand', 'X-Forwarded-Prefix', prefix]]),
      ['path', 'expand', path],
    ],
    ...(location && {
      filters: [{ type: 'RequestRedirect', requestRedirect: { ...origin, statusCode: 302 } }],
    }),
  };
}
