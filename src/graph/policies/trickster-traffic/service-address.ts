import type { BackendObjectReference } from '../../../apis/gateway/references.js';
import type { Scope } from '../../context.js';
import { resolveBackend } from '../../references/backend-ref.js';
import type { BackendTarget } from '../../references/resolved-backend.js';
import { readCaBundle } from '../../references/ca-bundle.js';
import type { NamedEndpoint } from '../../references/named-endpoint.js';
import type { SettingsReading } from './settings-reading.js';
import { resolveUrl } from './url-destination.js';

/** A port of a Service, or a URL. `endpoint` is what is dialed for a URL that a namespaced object names. */
export type ServiceSettings =
  | { readonly target: BackendTarget; readonly path?: string }
  | {
      readonly url: string;
      readonly endpoint?: NamedEndpoint;
      readonly caBundle?: string;
      readonly isUnverified?: boolean | undefined;
    };

interface ServiceAddressSpec {
  readonly backendRef?: BackendObjectReference;
  readonly path?: string;
  readonly url?: string;
  readonly caFrom?: { readonly name: string };
  readonly insecureSkipVerify?: boolean;
}

/** Resolves a service that the gateway itself calls: a mirror, an authentication service or a key set. */
export function readServiceAddress(
  { backendRef, path, url, caFrom, insecureSkipVerify }: ServiceAddressSpec,
  { field, namespace }: { readonly field: string; readonly namespace: string },
  scope: Scope,
): SettingsReading<ServiceSettings> {
  if (url !== undefined) {
    if (!URL.canParse(url)) return { unresolved: `${field}.url: "${url}" is not a valid URL` };
    const destination = resolveUrl(new URL(url), namespace, scope);
    if ('problem' in destination) return { unresolved: `${field}.url: ${destination.problem}` };
    if (!caFrom)
      return {
        settings: { url, ...destination, isUnverified: insecureSkipVerify },
      };
    const ref = { group: '', kind: 'ConfigMap', key: `${namespace}/${caFrom.name}` } as const;
    const bundle = readCaBundle(ref, scope);
    return 'fault' in bundle
      ? { unresolved: `${field}.caFrom: ${bundle.message}` }
      : { settings: { url, ...destination, caBundle: bundle.pem } };
  }
  if (!backendRef) return { unresolved: `${field}: backendRef or url is required` };
  const granted = { group: 'trickstercache.org', kind: 'TricksterTrafficPolicy' };
  const from = { kind: 'HTTPRoute', namespace, field: `${field}.backendRef`, granted } as const;
  const resolved = resolveBackend(backendRef, from, scope);
  return 'target' in resolved && !resolved.problem
    ? { settings: { target: resolved.target, ...(path !== undefined && { path }) } }
    : { unresolved: resolved.problem?.message ?? '' };
}
