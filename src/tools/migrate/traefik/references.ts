/** Resolves the references between Traefik's objects. */

import type { SourceObject, Workspace } from '../conversion.js';
import type { SpecReader } from '../spec-reader.js';

const GROUPS = ['traefik.io', 'traefik.containo.us'];
const PROVIDER = '@kubernetescrd';

export function isOfTraefik({ apiVersion }: SourceObject): boolean {
  return GROUPS.some((group) => apiVersion.startsWith(`${group}/`));
}

export function isIngress({ kind }: Pick<SourceObject, 'kind'>): boolean {
  return kind === 'Ingress';
}

/** Returns the TLSOptions or TLSStores named `default`, which Traefik takes from any namespace. */
export function defaultsOf(kind: string, { sources }: Workspace): readonly SourceObject[] {
  return sources.filter((one) => isOfTraefik(one) && one.kind === kind && one.metadata.name === 'default');
}

export function isOfOldGroup({ apiVersion }: SourceObject): boolean {
  return apiVersion.startsWith('traefik.containo.us/');
}

/** Traefik disables the routers of a Middleware that has no type, or several. */
export function checkOneType(middleware: SpecReader): void {
  const types = Object.keys(middleware.source.spec).filter((key) => middleware.has(key));
  if (types.length !== 1) middleware.reject('', 'must have exactly one type, such as basicAuth');
}

/** Returns the name by which other providers and namespaces refer to an object. */
export function qualifiedName({ metadata: { namespace, name } }: Pick<SourceObject, 'metadata'>): string {
  return `${`${namespace}-${name}`.replace(/[^a-z\d]+/gi, '-')}${PROVIDER}`;
}

/** Reads a reference with a `name` and a `namespace`. */
export function followLink(link: SpecReader, kind: string): SourceObject | undefined {
  return follow(link, '', { kind, name: link.text('name') ?? '', namespace: link.text('namespace') });
}

/** Rejects the field `key` unless the reference names exactly one object of the input. */
export function follow(
  reader: SpecReader,
  key: string,
  reference: { readonly kind: string; readonly name: string; readonly namespace: string | undefined },
): SourceObject | undefined {
  const { source, conversion } = reader;
  const { kind, name, namespace = source.metadata.namespace } = reference;
  const { workspace } = conversion;
  const isQualified = name.includes('@');
  const found = isQualified
    ? workspace.sources.filter((one) => one.kind === kind && isOfTraefik(one) && qualifiedName(one) === name)
    : GROUPS.flatMap((group) => workspace.find(group, kind, namespace, name) ?? []);
  const ofGroup = found.filter(({ apiVersion }) => apiVersion === source.apiVersion);
  const candidates = ofGroup.length > 0 ? ofGroup : found;
  const namespaces = new Set(candidates.map(({ metadata }) => metadata.namespace));
  if (namespaces.size === 1) return candidates[0];
  const title = `names ${kind} ${name.endsWith(PROVIDER) ? name : `${namespace}/${name}`}`;
  if (namespaces.size > 1) reader.reject(key, `${title}, which is ambiguous: use its name and namespace`);
  else if (isQualified && !name.endsWith(PROVIDER))
    reader.reject(key, `${title}, which Traefik does not take from Kubernetes: replace or remove it`);
  else reader.reject(key, `${title}, which is not in the input`);
  return undefined;
}
