/**
 * `trickster-gateway validate --cluster`: translates the live objects with this version, and compares the result with the
 * configuration of a running pod and with the statuses that the installed version wrote. It changes nothing.
 */
import type { Options } from '../../../options/schema.js';
import { describeObjectKey } from '../../../shared/formats/object-keys.js';
import { firewallProblems } from '../../../app/translation/firewall-rules.js';
import { createLibraries } from '../../../app/translation/libraries.js';
import { publishedService } from '../../../app/translation/published-service.js';
import { translationSettings } from '../../../app/translation/translation-settings.js';
import {
  type ClusterSnapshot,
  clusterOf,
  type ObjectMaps,
  withForeignPolicies,
} from '../../../control-plane/apis/cluster-snapshot.js';
import { TRICKSTER_GROUP } from '../../../control-plane/apis/groups.js';
import { hasSeveralInstallations } from '../../../control-plane/apis/installations.js';
import { KINDS } from '../../../control-plane/apis/kinds.js';
import { keyOf, type KubernetesObject } from '../../../control-plane/apis/meta.js';
import { EXTERNAL_DNS, roleOfKey } from '../../../control-plane/graph/addresses/load-balancer-keys.js';
import { describeUnreadable } from '../../../control-plane/graph/nodes/unsupported-fields.js';
import { selects } from '../../../control-plane/graph/references/label-selector.js';
import { listAt, textAt, valueAt } from '../../../control-plane/kube/client/json.js';
import { decodeObject } from '../../../control-plane/kube/watch/decode-object.js';
import { fallbackCertificate } from '../../../control-plane/secrets/fallback-certificate.js';
import { FIELD_MANAGER } from '../../../control-plane/status/api-writes.js';
import { hostRecordIn, hostRecordLocation } from '../../../control-plane/status/host-record-writer.js';
import { managersOfAnnotation } from '../../../control-plane/status/service-requests.js';
import { objectKey } from '../../../control-plane/status/status-key.js';
import { translate } from '../../../control-plane/translation/translate.js';
import type { Translation } from '../../../control-plane/translation/translation.js';
import { readControls } from '../../../options/access-controls/configured-controls.js';
import { messageText } from '../../../shared/causes/problem-message.js';
import type { ProxyConfiguration } from '../../../shared/ir/proxy-configuration.js';
import { messageOf, OperatorError } from '../../../shared/util/errors.js';
import { count } from '../../../shared/util/text/format-text.js';
import { productVersion } from '../../../shared/util/version.js';
import { badConditions } from '../../diff/compare-conditions.js';
import { EXIT } from '../exit-codes.js';
import { queryManagement } from '../query-management.js';
import { orderWarningsOf } from '../step-order-warnings.js';
import type { Report, ValidateOptions } from '../validate-command.js';
import { Kubectl, type KubectlFlags } from './kubectl.js';
import { type LiveCluster, readInstallation, readLiveCluster } from './live-cluster.js';
import { type PodFlags, PodForwards } from './pod-forwards.js';
import { checkPodMemory } from './pod-memory.js';
import { type ServedPart, servedParts, streamRestrictions } from './served-parts.js';
import { plannedProblems } from '../../../control-plane/planning/planned-problems.js';
import { isSecretIn, secretScope } from '../../../control-plane/secrets/secret-scope.js';
import { lostSecrets } from './lost-secrets.js';
import { RouteGuards } from '../../../control-plane/graph/policies/foreign/route-guards.js';
import { describeForeignPolicy } from '../../../control-plane/apis/foreign-policy.js';

type Flags = ValidateOptions & PodFlags;

interface Loss {
  readonly subject: string;
  readonly message: string;
}

/** The other conditions only inform, or repeat one of these. */
const DECISIVE: ReadonlySet<string> = new Set([
  'Accepted',
  'Programmed',
  'ResolvedRefs',
  'PartiallyInvalid',
  'ImplicitStepOrder',
]);
/** Problems that leave every rule served, so that no comparison of rules finds them. */
const SILENT: ReadonlySet<string> = new Set([
  'AccessSettingIgnored',
  'PassthroughClosed',
  'CertificateIgnored',
]);
const MAX_LINES_PER_OBJECT = 10;

export function validateLive(flags: Flags & KubectlFlags): Promise<Report> {
  const kubectl = new Kubectl(flags);
  return compareWithLive(kubectl, () => readServed(kubectl, flags), flags);
}

/** The objects of the cluster and the installation's settings. Rejects if the user may not list a kind that a pod needs. */
export async function readTranslatable(
  kubectl: Pick<Kubectl, 'json'>,
  flags: Flags,
): Promise<
  Awaited<ReturnType<typeof readInstallation>> & { readonly live: LiveCluster; readonly warnings: string[] }
> {
  const live = await readLiveCluster(kubectl);
  const needed = KINDS.filter((one) => !one.mayBeForbidden && live.forbidden.includes(one.kind));
  if (needed.length > 0)
    throw new OperatorError(
      'ERR_ENVIRONMENT',
      `--cluster needs permission to list these kinds in all namespaces: ${needed.map(({ kind }) => kind).join(', ')}`,
    );
  const { options, resources } = await readInstallation(kubectl, live.cluster, flags);
  const warnings = live.forbidden.map(
    (kind) => `you may not list ${kind} in all namespaces, so its objects are left out`,
  );
  return { live, options, resources, warnings };
}

export async function compareWithLive(
  kubectl: Pick<Kubectl, 'json'>,
  readConfiguration: () => Promise<ProxyConfiguration>,
  flags: Flags,
): Promise<Report> {
  const { live, options, resources, warnings } = await readTranslatable(kubectl, flags);
  const next = translateLive(live.cluster, options, flags.gatewayNamespace, warnings);
  const served = await compareRunning(readConfiguration, next, warnings);
  const lost = lostParts(served, servedParts(next.configuration));
  const losses = [
    ...newFaults(next, live, options.kubernetes.controllerName),
    ...unreadableObjects(live, watchedPart(live.cluster, options.kubernetes), next),
    ...causesOf(lost, next),
    ...lost,
    ...(await narrowingLosses(kubectl, live.cluster, next, { flags, options })),
    ...removedAnnotations(next, live),
    ...invalidFirewalls(next, options, warnings),
  ];
  // Whether an order of steps denies or admits a request depends on services and filters, so it is no certain loss.
  const notes: string[] = [];
  for (const { id, field, message, severity } of orderWarningsOf(next.configuration))
    (severity === 'note' ? notes : warnings).push(`${describeObjectKey(id)}: ${field} ${message}`);
  warnings.push(...silentChanges(next));
  const guards = unenforcedGuards(watchedPart(live.cluster, options.kubernetes), next);
  notes.push(...guards.restricting);
  warnings.push(...guards.harmless);
  const memory = checkPodMemory(next.configuration, options, resources);
  if (memory) (memory.severity === 'note' ? notes : warnings).push(memory.message);
  const isFine = losses.length === 0 && (flags.strict !== true || warnings.length === 0);
  return {
    text: print(
      losses,
      [...warnings.map((one) => `warning: ${one}`), ...notes.map((one) => `note: ${one}`)],
      served,
    ),
    exitCode: isFine ? EXIT.fine : EXIT.input,
  };
}

/**
 * Returns what a pod serves now, and warns of each restriction that would begin to apply to a TCP, TLS or UDP listener.
 * That is no certain loss, because only the operator knows whether a port is public on purpose.
 */
async function compareRunning(
  readConfiguration: () => Promise<ProxyConfiguration>,
  { configuration: next }: Translation,
  warnings: string[],
): Promise<readonly ServedPart[]> {
  const restrictions = streamRestrictions(next);
  try {
    const running = await readConfiguration();
    const served = servedParts(running).filter(({ refusal }) => refusal === undefined);
    const known = new Set(streamRestrictions(running));
    warnings.push(...restrictions.filter((sentence) => !known.has(sentence)));
    return served;
  } catch (error) {
    warnings.push(
      `no pod's configuration can be read, so rules that fail already are listed too, and lost hostnames may be missed: ${messageOf(error)}`,
      ...restrictions,
    );
    return servedParts(next);
  }
}

/** A closed rule is a loss, but names only its first cause. */
function unenforcedGuards(
  cluster: ClusterSnapshot,
  { statuses }: Translation,
): Readonly<Record<'restricting' | 'harmless', readonly string[]>> {
  const own = new Set(statuses.map(({ object }) => `${object.kind}/${objectKey(object)}`));
  const guards = new RouteGuards(cluster).all().filter(([route]) => own.has(route));
  const linesOf = (restricts: boolean): readonly string[] =>
    guards
      .filter(([, { restriction }]) => (restriction !== undefined) === restricts)
      .map(
        ([route, policy]) => `${describeObjectKey(route)}: ${describeForeignPolicy(policy)} is not enforced`,
      );
  return { restricting: linesOf(true), harmless: linesOf(false) };
}

function silentChanges({ statuses, events }: Translation): readonly string[] {
  const problems = [...plannedProblems(statuses, []), ...plannedProblems([], events)].filter(({ id }) =>
    SILENT.has(id),
  );
  return problems.map(
    ({ object, location, cause }) => `${object.kind} ${objectKey(object)}: ${location}${cause}`,
  );
}

/** Without the installed configuration, every Secret counts as read today. */
async function narrowingLosses(
  kubectl: Pick<Kubectl, 'json'>,
  cluster: ClusterSnapshot,
  next: Translation,
  {
    flags: { gatewayNamespace, selector },
    options: { kubernetes },
  }: { readonly flags: Flags; readonly options: Options },
): Promise<readonly Loss[]> {
  const after = secretScope(kubernetes, gatewayNamespace)?.(cluster.Namespace);
  if (!after) return [];
  const installed = await readInstallation(kubectl, cluster, { gatewayNamespace, selector }).catch(
    () => undefined,
  );
  const before =
    installed && secretScope(installed.options.kubernetes, gatewayNamespace)?.(cluster.Namespace);
  return lostSecrets(
    next,
    cluster,
    kubernetes.controllerName,
    (key) => isSecretIn(before, key) && !isSecretIn(after, key),
  );
}

/** From the first pod that has a configuration. */
async function readServed(kubectl: Kubectl, flags: PodFlags): Promise<ProxyConfiguration> {
  const pods = new PodForwards(kubectl, flags);
  try {
    await pods.start();
    let failure: unknown;
    for (const pod of pods.list().filter((one) => 'mgmt' in one))
      try {
        return await queryManagement<ProxyConfiguration>(pod, '/trickster/config');
      } catch (error) {
        failure = error;
      }
    throw failure;
  } finally {
    pods.close();
  }
}

/** As a new pod would. The files that the configuration names exist only in the pods. */
export function translateLive(
  all: ClusterSnapshot,
  options: Options,
  namespace: string,
  warnings: string[],
): Translation {
  const { controls, problems } = readControls(options);
  warnings.push(...problems.map((problem) => `not checked: ${problem}`));
  const { kubernetes, tls } = options;
  const isMounted = tls.defaultCertificate !== undefined && 'file' in tls.defaultCertificate;
  const settings = {
    ...translationSettings(isMounted ? { ...options, tls: {} } : options, 'cluster'),
    ...(isMounted && { defaultCertificate: fallbackCertificate() }),
    assumesEndpoints: true,
  };
  const secretNamespaces = secretScope(kubernetes, namespace)?.(all.Namespace);
  const isSecretRead = (key: string): boolean => isSecretIn(secretNamespaces, key);
  const secrets = new Map([...all.Secret].filter(([key]) => isSecretRead(key)));
  return translate(
    settings,
    { ...createLibraries(Date.now), isSecretRead },
    {
      cluster: watchedPart({ ...all, Secret: secrets }, kubernetes),
      ...publishedService(all, kubernetes.publishedService),
      hostRecord: hostRecordIn(all, hostRecordLocation(namespace, kubernetes.controllerName)),
      accessControls: controls,
      installedKinds: new Set(KINDS.map(({ kind }) => kind)),
    },
  );
}

function watchedPart(
  cluster: ClusterSnapshot,
  { watchNamespaces, namespaceSelector = {}, publishedService: published }: Options['kubernetes'],
): ClusterSnapshot {
  const isWatched = (object: KubernetesObject): boolean => {
    const { namespace } = object.metadata;
    if (namespace === undefined) return true;
    if (published && object.kind === 'Service' && keyOf(object) === objectKey(published)) return true;
    const labels = cluster.Namespace.get(namespace)?.metadata.labels ?? {};
    return watchNamespaces?.includes(namespace) ?? selects({ matchLabels: namespaceSelector }, labels);
  };
  const maps: ObjectMaps = cluster;
  return withForeignPolicies(
    clusterOf((kind) => new Map([...maps[kind]].filter(([, object]) => isWatched(object)))),
    cluster.foreignPolicies?.filter(
      (policy) => !watchNamespaces || policy.metadata.namespace === '' || isWatched(policy),
    ),
  );
}

/** Several Gateways can serve the same part, so each served one needs a planned one of its own. */
function lostParts(served: readonly ServedPart[], planned: readonly ServedPart[]): readonly Loss[] {
  const idOf = ({ subject, part }: ServedPart): string => `${subject} ${part}`;
  const after = Map.groupBy(planned, idOf);
  return [...Map.groupBy(served, idOf)].flatMap(([id, before]) => {
    const parts = after.get(id) ?? [];
    const refusals = parts.flatMap(({ refusal }) => refusal ?? []);
    const outcome = refusals[0] === undefined ? 'would not be served' : `would fail: ${refusals[0]}`;
    return before
      .slice(parts.length - refusals.length)
      .map(({ subject, part }) => ({ subject, message: `${part} ${outcome}` }));
  });
}

/** The annotations that the installed version has put on a Gateway's Service, and this one would remove. */
function removedAnnotations(
  { infrastructure }: Translation,
  { cluster, itemsOf }: LiveCluster,
): readonly Loss[] {
  return infrastructure.flatMap((planned) => {
    if (!('gateway' in planned) || !planned.service) return [];
    const { gateway, service } = planned;
    const id = objectKey(service);
    const raw = itemsOf('Service').find((item) => keyOfItem(item) === id);
    return Object.keys(cluster.Service.get(id)?.metadata.annotations ?? {})
      .filter(
        (key) => !(key in service.annotations) && managersOfAnnotation(raw, key).join() === FIELD_MANAGER,
      )
      .filter((key) => roleOfKey(key) !== 'bookkeeping' || key.startsWith(EXTERNAL_DNS))
      .map((key) => ({
        subject: `Gateway ${objectKey(gateway)}`,
        message: `its Service ${id} would lose the annotation ${key}`,
      }));
  });
}

function keyOfItem(item: unknown): string {
  const [namespace = '', name = ''] = ['namespace', 'name'].map((field) => textAt(item, 'metadata', field));
  return objectKey({ namespace, name });
}

/** The bad conditions of objects whose stored status has no such fault. */
function newFaults(
  { statuses }: Translation,
  { itemsOf }: LiveCluster,
  controllerName: string,
): readonly Loss[] {
  const stored = new Map(
    KINDS.flatMap(({ kind }) =>
      itemsOf(kind).map((item): readonly [string, unknown] => [
        `${kind} ${keyOfItem(item)}`,
        valueAt(item, 'status'),
      ]),
    ),
  );
  return badConditions(statuses).flatMap(
    ({ subject, part, condition: { type, status, reason, message } }) => {
      const before = stored.get(subject);
      const known = [before, ...['listeners', 'parents', 'ancestors'].flatMap((list) => listAt(before, list))]
        .filter((entry) => (textAt(entry, 'controllerName') ?? controllerName) === controllerName)
        .flatMap((entry) => listAt(entry, 'conditions'));
      const isNew =
        known.length > 0 &&
        !known.some((one) => textAt(one, 'type') === type && textAt(one, 'status') === status);
      return isNew && DECISIVE.has(type)
        ? [{ subject, message: `${part}${type} would be ${status} (${reason}): ${message}` }]
        : [];
    },
  );
}

/** Reports the objects of Trickster's kinds that this version cannot read, even if the installed version cannot either. */
function unreadableObjects(
  live: LiveCluster,
  watched: ClusterSnapshot,
  { statuses }: Translation,
): readonly Loss[] {
  const faulty = new Set(badConditions(statuses).map(({ subject }) => subject));
  return KINDS.filter(({ group }) => group === TRICKSTER_GROUP).flatMap(({ kind, namespaced }) =>
    live.itemsOf(kind).flatMap((item) => {
      const decoded = decodeObject(kind, item);
      const key = keyOfItem(item);
      const subject = `${kind} ${key}`;
      if ('problem' in decoded) return { subject, message: `cannot be read: ${decoded.problem}` };
      const isOfOthers =
        !watched[kind].has(key) || (namespaced && hasSeveralInstallations(watched) && !faulty.has(subject));
      const cause = describeUnreadable(decoded.object);
      return cause && !isOfOthers ? { subject, message: `cannot be read: ${messageText(cause)}` } : [];
    }),
  );
}

/** Only Events say why an Ingress fails, or why a route loses one of its hostnames. A missing address is no fault by itself. */
function causesOf(lost: readonly Loss[], { events, statuses }: Translation): readonly Loss[] {
  const known = new Set(lost.map(({ subject }) => subject));
  return plannedProblems(
    statuses.filter(({ status }) => status.shape === 'gateway'),
    events,
  )
    .filter(({ id, object, effect, event }) =>
      object.kind === 'Ingress' || object.kind === 'ConfigMap'
        ? effect === 'closed'
        : id === 'AddressNotAssigned' || event?.reason === 'HostnameConflict',
    )
    .map(({ object, location, cause }) => ({
      subject: `${object.kind} ${objectKey(object)}`,
      message: location + cause,
    }))
    .filter(({ subject }) => known.has(subject));
}

/** Translation does not load the rules of firewalls. */
function invalidFirewalls(
  { configuration }: Translation,
  options: Options,
  warnings: string[],
): readonly Loss[] {
  return firewallProblems({ objects: new Map() }, configuration, options.engine.waf).flatMap(
    ({ severity, file, path, message }) => {
      const subject = `Firewall ${path || file}`;
      if (severity === 'error') return [{ subject, message }];
      warnings.push(`${subject} ${message}`);
      return [];
    },
  );
}

function print(losses: readonly Loss[], remarks: readonly string[], served: readonly ServedPart[]): string {
  const bySubject = [...Map.groupBy(losses, ({ subject }) => subject)].sort(([a], [b]) =>
    a.localeCompare(b, 'en'),
  );
  const lines = bySubject.flatMap(([subject, all]) => {
    const messages = [...new Set(all.map(({ message }) => `  ${message}`))];
    const more = messages.splice(MAX_LINES_PER_OBJECT).length;
    return [subject, ...messages, ...(more > 0 ? [`  and ${more} more`] : [])];
  });
  const compared = count(new Set(served.map(({ subject }) => subject)).size, 'served object');
  const affected = bySubject.length === 0 ? 'nothing' : count(bySubject.length, 'object');
  const verdict = `${compared} compared; ${affected} would stop working with version ${productVersion()}`;
  return [...lines, ...remarks, `${verdict}\n`].join('\n');
}
