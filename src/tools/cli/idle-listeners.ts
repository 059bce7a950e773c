/**
 * The routes of a listener are often in other repositories. So `diff` gives each listener without routes a sample route,
 * to see whether the change would open or break the routes that it does not know.
 */
import { type ClusterSnapshot, clusterOf, EMPTY_CLUSTER } from '../../control-plane/apis/cluster-snapshot.js';
import { ROUTE_KINDS } from '../../control-plane/apis/gap-scope.js';
import { keyOf } from '../../control-plane/apis/meta.js';
import type { ObjectRef } from '../../control-plane/apis/object-ref.js';
import type { ObjectsByKind } from '../../control-plane/apis/objects.js';
import { parseObject } from '../../control-plane/apis/validate.js';
import { HOSTS_ANNOTATION } from '../../control-plane/graph/host-grants/grant-annotation.js';
import { coversHostname } from '../../control-plane/graph/references/hostname.js';
import type { Translation } from '../../control-plane/translation/translation.js';
import { overlay } from '../diff/apply-objects.js';
import type { Diff, FindingKind, Inconclusive } from '../diff/finding.js';

type Listener = ObjectsByKind['Gateway']['spec']['listeners'][number];
type Sides = readonly [before: ClusterSnapshot, after: ClusterSnapshot];

type Labels = Readonly<Record<string, string>>;

/** Where a sample attaches. */
interface Place {
  readonly owner: ObjectRef;
  readonly listener: Listener;
  readonly section: { readonly sectionName: string } | { readonly port: number };
}

/** A route in a namespace that the listener admits. */
interface Sample extends Place {
  readonly name: string;
  readonly namespace: string;
  readonly labels: Labels;
  /** Each sample has its own, unless the listener's is exact, so that samples do not conflict. */
  readonly hostname: string;
}

interface Manifest {
  readonly kind: string | undefined;
  readonly metadata: object;
  readonly spec?: object;
}

const SAMPLE_HOST = /sample-\d+(?:\.invalid)?/;
const ROUTE_KIND_BY_PROTOCOL: Readonly<Record<string, string>> = {
  HTTP: 'HTTPRoute',
  HTTPS: 'HTTPRoute',
  TLS: 'TLSRoute',
  TCP: 'TCPRoute',
  UDP: 'UDPRoute',
};
const LOSSES: readonly FindingKind[] = ['unprotected', 'shared', 'unreachable'];

/** Both sides with the sample routes in place of their own. Undefined if every listener had a route before the change. */
export function withSampleRoutes([before, after]: Sides, translation: Translation): Sides | undefined {
  const samples = idleListeners(before, translation)
    .flatMap((idle) => [idle, ...newHostsOf(idle, [before, after])])
    .flatMap((place) => admittedLabels(place.listener).map((labels) => ({ ...place, labels })))
    .map(sampleOf);
  return samples.length === 0 ? undefined : [withSamples(before, samples), withSamples(after, samples)];
}

function withSamples(side: ClusterSnapshot, samples: readonly Sample[]): ClusterSnapshot {
  const byNamespace = Map.groupBy(samples, ({ namespace }) => namespace);
  const manifests = [
    ...samples.flatMap(routeOf),
    ...Array.from(byNamespace, ([name, some]) => namespaceOf(name, some, side)),
  ];
  const added = clusterOf((kind) => {
    const results = manifests.filter((one) => one.kind === kind).map((one) => parseObject(kind, one));
    return new Map(results.flatMap((one) => ('object' in one ? [[keyOf(one.object), one.object]] : [])));
  });
  const noRoutes = Object.fromEntries(
    [...ROUTE_KINDS, 'Ingress' as const].map((kind) => [kind, EMPTY_CLUSTER[kind]]),
  );
  return overlay({ ...side, ...noRoutes }, added);
}

/** @param diff of the sides from {@link withSampleRoutes} */
export function idleListenerNotes({ findings, inconclusive }: Diff): readonly Inconclusive[] {
  const prefix = 'the inputs have no route for this listener, but if it has one,';
  return [
    ...findings
      .filter(({ kind }) => LOSSES.includes(kind))
      .map(({ subject, kind }) => ({ subject, reason: `${prefix} that becomes ${kind}`, concerns: [kind] })),
    ...inconclusive
      .filter(({ subject, concerns }) => subject.includes('://') && concerns?.includes('unprotected'))
      .map((note) => ({ ...note, reason: `${prefix} ${note.reason}` })),
  ].map((note) => ({ ...note, subject: note.subject.replace(SAMPLE_HOST, '*') }));
}

function idleListeners(cluster: ClusterSnapshot, { statuses }: Translation): readonly Place[] {
  return [...statuses].flatMap(({ object: owner, status }) => {
    const idle = 'listeners' in status ? status.listeners.filter((one) => one.attachedRoutes === 0) : [];
    return listenersOf(owner, cluster)
      .filter(({ name }) => idle.some((one) => one.name === name))
      .map((listener) => ({ owner, listener, section: { sectionName: listener.name } }));
  });
}

/** A new, more specific listener takes its hostname from the routes that attach to the whole port. */
function newHostsOf({ owner, listener }: Place, sides: Sides): readonly Place[] {
  const { port, hostname: covering = '' } = listener;
  const [old = [], changed = []] = sides.map((side) =>
    listenersOf(owner, side).filter((one) => one.port === port),
  );
  return changed
    .filter(({ hostname }) => hostname !== undefined && coversHostname(covering, hostname))
    .filter(({ hostname }) => !old.some((one) => one.hostname === hostname))
    .map((added) => {
      // The sample shows a loss only if the old listener admits it too.
      const { namespaces } = (added.allowedRoutes.namespaces.from === 'All' ? listener : added).allowedRoutes;
      return {
        owner,
        listener: { ...added, allowedRoutes: { ...added.allowedRoutes, namespaces } },
        section: { port },
      };
    });
}

function listenersOf({ kind, namespace, name }: ObjectRef, cluster: ClusterSnapshot): readonly Listener[] {
  const owners = kind === 'Gateway' ? cluster.Gateway : cluster.ListenerSet;
  return owners.get(`${namespace}/${name}`)?.spec.listeners ?? [];
}

/** One set of labels for each value that the listener's selector lists. */
function admittedLabels({ allowedRoutes }: Listener): readonly Labels[] {
  const { matchLabels, matchExpressions = [] } = allowedRoutes.namespaces.selector ?? {};
  const required = matchExpressions.filter(({ operator }) => operator === 'In' || operator === 'Exists');
  const first = {
    ...Object.fromEntries(required.map(({ key, values }) => [key, values?.[0] ?? ''])),
    ...matchLabels,
  };
  const others = required.flatMap(({ key, values = [] }) =>
    values.slice(1).map((value) => ({ ...first, [key]: value })),
  );
  return [first, ...others];
}

function sampleOf(place: Place & Pick<Sample, 'labels'>, index: number): Sample {
  const { owner, listener, labels } = place;
  const name = `sample-${index}`;
  const isOwn = listener.allowedRoutes.namespaces.from === 'Same';
  const namespace = isOwn ? owner.namespace : (labels['kubernetes.io/metadata.name'] ?? name);
  const hostname = (listener.hostname ?? '*.invalid').replace('*', name);
  return { ...place, name, namespace, hostname };
}

function routeOf({ owner, listener, section, name, namespace, hostname }: Sample): readonly Manifest[] {
  const { protocol, allowedRoutes } = listener;
  const metadata = { namespace, name };
  const spec = {
    parentRefs: [{ kind: owner.kind, namespace: owner.namespace, name: owner.name, ...section }],
    ...(protocol !== 'TCP' && protocol !== 'UDP' && { hostnames: [hostname] }),
    rules: [{ backendRefs: [{ name, port: 80 }] }],
  };
  return [
    { kind: allowedRoutes.kinds?.[0]?.kind ?? ROUTE_KIND_BY_PROTOCOL[protocol], metadata, spec },
    {
      kind: 'Service',
      metadata,
      spec: { ports: [{ port: 80, protocol: protocol === 'UDP' ? 'UDP' : 'TCP' }] },
    },
  ];
}

function namespaceOf(name: string, samples: readonly Sample[], { Namespace }: ClusterSnapshot): Manifest {
  const labels = {
    ...Namespace.get(name)?.metadata.labels,
    ...Object.fromEntries(samples.flatMap((one) => Object.entries(one.labels))),
  };
  const grants = samples.map(({ hostname, listener }) => `${hostname}, :${listener.port}`).join(', ');
  return { kind: 'Namespace', metadata: { name, labels, annotations: { [HOSTS_ANNOTATION]: grants } } };
}
