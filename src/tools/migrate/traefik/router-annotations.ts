/** Reads the router annotations of an Ingress that is converted without Traefik's settings. */

import { TRAEFIK_PREFIX } from '../../../control-plane/apis/ingress/foreign-annotations.js';
import type { Ingress } from '../../../control-plane/apis/ingress/ingress.js';
import { unappliedAnnotations } from '../../../control-plane/ingress/annotations/unapplied-annotations.js';
import type { SourceObject } from '../conversion.js';
import { qualifiedName } from './references.js';

export const MIDDLEWARES = `${TRAEFIK_PREFIX}router.middlewares`;

export interface Router {
  readonly middlewares: readonly SourceObject[];
  /** The references that name no Middleware of the input, or several. */
  readonly missing: readonly string[];
  /** The scheme of the router's entry points, if they have only one. */
  readonly scheme: 'http' | 'https' | undefined;
  readonly priority: number | undefined;
  /** The router's paths are not prefixes. */
  readonly hasOtherMatcher: boolean;
  /** The keys of the annotations that were read. */
  readonly converted: ReadonlySet<string>;
}

const USUAL_ENTRY_POINT = /^(?:web|websecure|https?)$/;

export function readRouter(ingress: Ingress, sources: readonly SourceObject[]): Router {
  const annotations = new Map(unappliedAnnotations(ingress, false));
  const converted = new Set<string>();
  const take = (name: string, accepts: (value: string) => boolean): string | undefined => {
    const key = `${TRAEFIK_PREFIX}router.${name}`;
    const value = annotations.get(key)?.trim();
    if (value === undefined || !accepts(value)) return undefined;
    converted.add(key);
    return value;
  };
  const references = listOf(take('middlewares', () => true));
  const found = references.map((reference) => sources.filter((source) => referenceTo(source) === reference));
  const entryPoints = listOf(
    take('entrypoints', (value) => listOf(value).every((name) => USUAL_ENTRY_POINT.test(name))),
  );
  const [scheme, other] = new Set(
    entryPoints.map((name) => (/^(?:web|http)$/.test(name) ? 'http' : 'https')),
  );
  const hasTls = take('tls', (value) => /^(?:true|false)$/.test(value)) === 'true';
  const priority = Number(take('priority', (value) => /^-?\d+$/.test(value)) ?? 0);
  const isPrefix = take('pathmatcher', (value) => value === 'PathPrefix') !== undefined;
  return {
    middlewares: found.flatMap((some) => (some.length === 1 ? some : [])),
    missing: references.filter((_, index) => found[index]?.length !== 1),
    scheme: hasTls ? 'https' : other === undefined ? scheme : undefined,
    priority: priority === 0 ? undefined : priority,
    hasOtherMatcher: !isPrefix && annotations.has(`${TRAEFIK_PREFIX}router.pathmatcher`),
    converted,
  };
}

/** Without an annotation, the longer rule wins. */
export function defaultPriorityOf(host: string, path: string, isExact: boolean): number {
  const ofHost = host === '' ? '' : `Host("${host}") && `;
  return `${ofHost}${isExact ? 'Path' : 'PathPrefix'}("${path}")`.length;
}

export function listOf(value = ''): readonly string[] {
  return value.split(',').flatMap((item) => item.trim() || []);
}

export function referenceTo(source: SourceObject): string | undefined {
  return source.kind === 'Middleware' ? qualifiedName(source) : undefined;
}
