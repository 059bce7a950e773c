import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import { itemPath } from '../../../apis/validation/field-problem.js';
import type { Scope } from '../../context.js';
import { describeAbsent } from '../../references/absence.js';
import { resolveBackend } from '../../references/backend-ref.js';
import type { BackendTarget } from '../../references/resolved-backend.js';
import type { SettingsReading } from './settings-reading.js';

type ErrorPageSpec = NonNullable<TricksterTrafficPolicy['spec']['errorPages']>[number];

/** An element of `spec.errorPages`, with its text and its service resolved. */
export interface ErrorPageSettings extends Omit<ErrorPageSpec, 'bodyFrom' | 'backendRef'> {
  readonly service?: BackendTarget;
}

export function readErrorPages(
  specs: readonly ErrorPageSpec[],
  namespace: string,
  scope: Scope,
): SettingsReading<readonly ErrorPageSettings[]> {
  const pages: ErrorPageSettings[] = [];
  for (const [index, { bodyFrom, backendRef, ...page }] of specs.entries()) {
    const field = itemPath('spec.errorPages', index);
    const text = bodyFrom && textOf(bodyFrom, field, namespace, scope);
    if (text && 'unresolved' in text) return text;
    const service = backendRef && serviceOf(backendRef, field, namespace, scope);
    if (service && 'unresolved' in service) return service;
    pages.push({
      ...page,
      ...(text && { body: text.settings }),
      ...(service && { service: service.settings }),
    });
  }
  return { settings: pages };
}

function serviceOf(
  ref: NonNullable<ErrorPageSpec['backendRef']>,
  field: string,
  namespace: string,
  scope: Scope,
): SettingsReading<BackendTarget> {
  const granted = { group: 'trickstercache.org', kind: 'TricksterTrafficPolicy' };
  const from = { kind: 'HTTPRoute', namespace, field: `${field}.backendRef`, granted } as const;
  const resolved = resolveBackend(ref, from, scope);
  return 'target' in resolved && !resolved.problem
    ? { settings: resolved.target }
    : { unresolved: resolved.problem?.message ?? '' };
}

function textOf(
  { name, key }: NonNullable<ErrorPageSpec['bodyFrom']>,
  field: string,
  namespace: string,
  { lookup }: Scope,
): SettingsReading<string> {
  const id = `${namespace}/${name}`;
  const configMap = lookup.find('configMaps', id);
  if (!configMap) return { unresolved: describeAbsent('ConfigMap', id, ` in ${field}.bodyFrom`) };
  const text = configMap.data?.[key];
  return text === undefined
    ? { unresolved: `${field}.bodyFrom: ConfigMap ${id} has no key ${key}` }
    : { settings: text };
}
