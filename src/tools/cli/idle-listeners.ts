/**
 * The routes of a listener are often in other repositories. So `diff` gives each listener without routes a sample route,
 * to see whether the change would open or break the routes that it does not know.
 */
import { type ClusterSnapshot, clusterOf, EMPTY_CLUSTER } from '../../control-plane/apis/cluster-snapshot.js';
import { ROUTE_KINDS } from '../../control-plane/apis/gap-scope.js';
import type { Kind } from '../../control-plane/apis/kinds.js';
import { keyOf } from '../../control-plane/apis/meta.js';
import type { ObjectRef } from '../../control-plane/apis/object-ref.js';
import type { ObjectsByKind } from '../../control-plane/apis/objects.js';
import { parseObject } from '../../control-plane/apis/validate.js';
import { HOSTS_ANNOTATION } from '../../control-plane/graph/host-grants/grant-annotation.js';
import type { Translation } from '../../control-plane/translation/translation.js';
import { overlay } from '../diff/apply-objects.js';
import type { Diff, FindingKind, Inconclusive } from '../diff/finding.js';
import { addMissingServices } from './missing-resources.js';

type Listener = ObjectsByKind['Gateway']['spec']['listeners'][number];
type Sides = readonly [before: ClusterSnapshot, after: ClusterSnapshot];

const NAME = 'sample';
const HOSTNAME = 'sample.invalid';
const ROUTE_KIND_BY_PROTOCOL: Readonly<Record<string, Kind>> = {
  HTTP: 'HTTPRoute',
  HTTPS: 'HTTPRoute',
  TLS: 'TLSRoute',
  TCP: 'TCPRoute',
  UDP: 'UDPRoute',
};
const LOSSES: readonly FindingKind[] = ['unprotected', 'shared', 'unreachable'];

/** Both sides with the sample routes in place of their own. Undefined if every listener had a route before the change. */
export function withSampleRoutes([before, after]: Sides, { statuses }: Translation): Sides | undefined {
  const manifests = [...statuses]
    .flatMap(({ object, status }) => {
      const idle = 'listeners' in status ? status.listeners.filter((one) => one.attachedRoutes === 0) : [];
      const owners = object.kind === 'Gateway' ? before.Gateway : before.ListenerSet;
      return (owners.get(`${object.namespace}/${object.name}`)?.spec.listeners ?? [])
        .filter(({ name }) => idle.some((one) => one.name === name))
        .map((listener) => [object, listener] as const);
    })
    .flatMap(([owner, listener], index) => sampleOf(owner, listener, `${NAME}-${index}`));
  if (manifests.length === 0) return undefined;
  const samples = addMissingServices(
    clusterOf((kind) => {
      const results = manifests.filter((one) => one.kind === kind).map((one) => parseObject(kind, one));
      return new Map(results.flatMap((one) => ('object' in one ? [[keyOf(one.object), one.object]] : [])));
    }),
  );
  const noRoutes = Object.fromEntries(
    [...ROUTE_KINDS, 'Ingress' as const].map((kind) => [kind, EMPTY_CLUSTER[kind]]),
  );
  const withSamples = (side: ClusterSnapshot): ClusterSnapshot => overlay({ ...side, ...noRoutes }, samples);
  return [withSamples(before), withSamples(after)];
}

/** @param diff of the sides from {@link withSampleRoutes} */
export function idleListenerNotes({ findings, inconclusive }: Diff): readonly Inconclusive[] {
  const prefix = 'the inputs have no route for this listener, but if it has one,';
  return [
    ...findings
      .filter(({ kind }) => LOSSES.includes(kind))
      .map(({ subject, kind }) => ({ subject, reason: `${prefix} that becomes ${kind}`, concerns: [kind] })),
    ...inconclusive
      .filter(({ concerns }) => concerns?.includes('unprotected'))
      .map((note) => ({ ...note, reason: `${prefix} ${note.reason}` })),
  ].map((note) => ({ ...note, subject: note.subject.replace(HOSTNAME, '*') }));
}

/** A route that the listener admits. It is in a new namespace, unless only the owner's is admitted. */
function sampleOf(
  owner: ObjectRef,
  listener: Listener,
  name: string,
): readonly { readonly kind: Kind | undefined }[] {
  const { protocol, port, hostname = HOSTNAME, allowedRoutes } = listener;
  const { from, selector } = allowedRoutes.namespaces;
  const labels = {
    ...Object.fromEntries(
      (selector?.matchExpressions ?? [])
        .filter(({ operator }) => operator === 'In' || operator === 'Exists')
        .map(({ key, values }) => [key, values?.[0] ?? '']),
    ),
    ...selector?.matchLabels,
  };
  const namespace = from === 'Same' ? owner.namespace : (labels['kubernetes.io/metadata.name'] ?? name);
  const route = {
    kind: ROUTE_KIND_BY_PROTOCOL[protocol],
    metadata: { namespace, name },
    spec: {
      parentRefs: [
        { kind: owner.kind, namespace: owner.namespace, name: owner.name, sectionName: listener.name },
      ],
      ...(protocol !== 'TCP' && protocol !== 'UDP' && { hostnames: [hostname] }),
      rules: [{ backendRefs: [{ name, port: 80 }] }],
    },
  };
  const metadata = { name, labels, annotations: { [HOSTS_ANNOTATION]: `${hostname}, :${port}` } };
  const newNamespace = { kind: 'Namespace' as const, metadata };
  return namespace === name ? [route, newNamespace] : [route];
}
