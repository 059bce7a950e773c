import type { HttpRouteFilter } from '../apis/gateway/http-filter.js';
import type { HttpPathMatch } from '../apis/gateway/index.js';
import type { IngressPath } from '../apis/ingress/index.js';
import { isUnsupported } from '../apis/unsupported-value.js';
import { textPrefixPattern } from '../../shared/formats/http/text-prefix.js';
import type { IngressFeatures, PathFeatures } from './annotations/ingress-features.js';
import { isChallengePath } from './ingress-hosts.js';

/** How the paths of a host are read. */
export interface PathReading {
  readonly features: Pick<IngressFeatures, 'paths' | 'ownPaths' | 'hasTextPrefixes'>;
  /** If one Ingress of the host uses regular expressions, all do. */
  readonly isRegexHost: boolean;
}

/** `ImplementationSpecific` is a text prefix for ingress-nginx, and otherwise a prefix of whole segments. */
export function toPathMatch(
  given: Pick<IngressPath, 'path' | 'pathType'>,
  reading: PathReading,
): HttpPathMatch {
  const { paths, ownPaths } = reading.features;
  // A solver's path is exact also on a host with regular expressions, so that it is recognized as one.
  const isSolver = !paths && !ownPaths && !isUnsupported(given.pathType) && isChallengePath(given.path);
  return isSolver ? { type: 'Exact', value: given.path } : toOrdinaryMatch(given, reading);
}

function toOrdinaryMatch(
  { path, pathType }: Pick<IngressPath, 'path' | 'pathType'>,
  { features, isRegexHost }: PathReading,
): HttpPathMatch {
  const { paths, ownPaths } = features;
  if (isUnsupported(pathType)) return { type: pathType, value: path };
  const value = path === '' ? '/' : asSent(path);
  if (ownPaths?.hasRegex === true && pathType === 'ImplementationSpecific')
    return { type: 'RegularExpression', value: `(?:${value}).*` };
  // `/` stays a prefix, so that it ranks last, unless it is rewritten: rewriting needs a regular expression.
  const staysPrefix = isRewritten(value, paths) ? false : value === '/' || paths?.target === value;
  if (isRegexHost && !staysPrefix) return { type: 'RegularExpression', value: `(?i:${value}).*` };
  return pathType === 'ImplementationSpecific' ? toPrefix(value, features) : { type: TYPES[pathType], value };
}

const TYPES = { Exact: 'Exact', Prefix: 'PathPrefix' } as const;

/** Only a prefix of whole segments can be replaced. */
function toPrefix(value: string, { hasTextPrefixes, ownPaths }: PathReading['features']): HttpPathMatch {
  const isText = hasTextPrefixes === true && !value.endsWith('/') && ownPaths?.replacement === undefined;
  return isText
    ? { type: 'RegularExpression', value: textPrefixPattern(value) }
    : { type: 'PathPrefix', value };
}

/** Clients send `/caf%C3%A9` for `/café`. */
function asSent(path: string): string {
  return path.toWellFormed().replace(/[^!-~]+/g, encodeURIComponent);
}

/** Whether a path makes all paths of its host regular expressions. */
export function wantsRegex(path: string, paths: PathFeatures | undefined): boolean {
  return paths !== undefined && (paths.areRegex || isRewritten(path === '' ? '/' : path, paths));
}

function isRewritten(path: string, paths: PathFeatures | undefined): boolean {
  return paths?.target !== undefined && paths.target !== path;
}

/** The filter that replaces the matched part of a path. A rewriter does that for regular expressions. */
export function rewriteOf(
  { type }: HttpPathMatch,
  { ownPaths }: IngressFeatures,
): readonly HttpRouteFilter[] {
  const replacement = ownPaths?.replacement;
  if (replacement === undefined || type === 'RegularExpression') return [];
  const path =
    type === 'Exact'
      ? ({ type: 'ReplaceFullPath', replaceFullPath: replacement } as const)
      : ({ type: 'ReplacePrefixMatch', replacePrefixMatch: replacement } as const);
  return [{ type: 'URLRewrite', urlRewrite: { path } }];
}
