import { KINDS, type KindDescription } from '../apis/kinds.js';
import type { FieldProblem } from '../apis/validation/field-problem.js';
import { isRecord } from '../../shared/util/is-record.js';
import { nearest } from '../../shared/util/text/nearest.js';

export type RawObject = Readonly<Record<string, unknown>>;

export type Identity =
  | { readonly description: KindDescription }
  /**
   * An object of an unused API, or not a Kubernetes object. Deployments and Helm values may be stored beside
   * routes.
   */
  | { readonly foreign: string }
  /** `meant` lists the kinds that the author may have intended. */
  | { readonly problem: FieldProblem; readonly meant: readonly KindDescription[] };

/** The label for such documents in a count. */
export const NO_OBJECT = 'files that are not Kubernetes objects';

/** Identifies the supported kind of an object by its apiVersion and kind. */
export function identify(raw: RawObject, restricts: (raw: RawObject) => boolean = () => false): Identity {
  const { apiVersion, kind } = raw;
  if (typeof kind !== 'string') return withoutKind(raw);
  // An object encrypted with SOPS is decrypted only when it is applied to a cluster.
  if (isRecord(raw['sops'])) return { foreign: `encrypted ${kind}` };
  if (typeof apiVersion !== 'string') return withoutVersion(kind);

  // An Ingress of the retired group is ignored like any foreign object, unless that would drop a restriction.
  const isRetired = kind === 'Ingress' && apiVersion.startsWith('extensions/') && restricts(raw);
  const group = isRetired ? 'networking.k8s.io' : groupOf(apiVersion);
  const ofGroup = KINDS.filter((description) => description.group === group);
  const description = ofGroup.find((candidate) => candidate.kind === kind) ?? inWrongGroup(group, kind);
  if (!description)
    return ofGroup.length === 0 ? foreignGroup(group, kind) : unknownKind(group, kind, ofGroup);

  const versions = apiVersions(description);
  if (versions.includes(apiVersion)) return { description };
  const message = `must be ${versions.join(' or ')} for ${kind}, not ${apiVersion}`;
  return { problem: { path: 'apiVersion', message }, meant: [description] };
}

/** No other API has the Trickster kinds, and no other API lacks a group. */
function inWrongGroup(group: string, kind: string): KindDescription | undefined {
  const isOurs = group === '' || kind.startsWith('Trickster') || kind === 'BackendTLSPolicy';
  return isOurs ? KINDS.find((description) => description.kind === kind) : undefined;
}

/** `kustomization.yaml` may omit the kind, and the values of a chart have none. */
function withoutKind({ apiVersion, metadata }: RawObject): Identity {
  const group = typeof apiVersion === 'string' ? groupOf(apiVersion) : undefined;
  const meant = KINDS.filter((description) => group === undefined || description.group === group);
  if (!isRecord(metadata) || typeof metadata['name'] !== 'string' || meant.length === 0)
    return { foreign: NO_OBJECT };
  return {
    problem: { path: 'kind', message: 'is required: the kind of the object, such as HTTPRoute' },
    meant,
  };
}

function withoutVersion(kind: string): Identity {
  const meant = KINDS.filter((description) => description.kind === kind);
  const [known] = meant.flatMap(apiVersions);
  if (known === undefined) return { foreign: kind };
  return { problem: { path: 'apiVersion', message: `is required: ${known} for ${kind}` }, meant };
}

/** The same kind in another group may be another API (Istio's `Gateway`) or a typo. */
function foreignGroup(group: string, kind: string): Identity {
  const sameKind = KINDS.filter((description) => description.kind === kind);
  const intended = nearest(
    group,
    sameKind.map((description) => description.group).filter((known) => known !== ''),
  );
  const description = sameKind.find((candidate) => candidate.group === intended);
  if (intended === undefined || !description)
    return { foreign: sameKind.length > 0 ? `${kind} of ${group}` : kind };
  const [version = ''] = apiVersions(description);
  return {
    problem: { path: 'apiVersion', message: `has an unknown group, did you mean "${version}"?` },
    meant: [description],
  };
}

/** Gateway API kinds that have been renamed. */
const RENAMED: ReadonlyMap<string, string> = new Map([
  ['XListenerSet', 'ListenerSet'],
  ['ReferencePolicy', 'ReferenceGrant'],
]);

/** Gateway API kinds that the gateway does not use. */
const UNUSED = ['XMesh', 'BackendLBPolicy'];

function unknownKind(group: string, kind: string, ofGroup: readonly KindDescription[]): Identity {
  if (UNUSED.includes(kind)) return { foreign: kind };
  const renamed = KINDS.find((description) => description.kind === RENAMED.get(kind));
  if (renamed) {
    const [version = ''] = apiVersions(renamed);
    const message = `is now ${renamed.kind} in ${version}: change kind and apiVersion`;
    return { problem: { path: 'kind', message }, meant: [renamed] };
  }
  const names = ofGroup.map((description) => description.kind);
  const suggestion = nearest(kind, names);
  if (suggestion !== undefined) {
    const meant = ofGroup.filter((description) => description.kind === suggestion);
    return { problem: { path: 'kind', message: `is unknown, did you mean "${suggestion}"?` }, meant };
  }
  if (!group.includes('gateway.networking') && !group.startsWith('trickster')) return { foreign: kind };
  return {
    problem: { path: 'kind', message: `must be one of ${names.join(', ')}, not ${kind}` },
    meant: [],
  };
}

function groupOf(apiVersion: string): string {
  return apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.lastIndexOf('/')) : '';
}

function apiVersions({ group, versions }: KindDescription): readonly string[] {
  return versions.map((version) => (group === '' ? version : `${group}/${version}`));
}
