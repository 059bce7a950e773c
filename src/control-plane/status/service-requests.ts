/** The requests that change one Service. A watch may lag, so each change first reads what it depends on directly. */

import type { Service } from '../apis/core/service.js';
import { isImplied } from '../apis/ingress/implied-names.js';
import type { Kind } from '../apis/kinds.js';
import type { ObjectRef } from '../apis/object-ref.js';
import { resemblesAddressService } from '../graph/addresses/address-services.js';
import { filtersClients } from '../graph/addresses/load-balancer-keys.js';
import { reachesOf, wideningsOf } from '../graph/addresses/load-balancer-reach.js';
import { assignedPortOf, targetNumberOf } from '../graph/addresses/pod-ports.js';
import { RESTORE_MS } from '../graph/conflicts/host-record.js';
import { listAt, numberAt, textAt, valueAt } from '../kube/client/json.js';
import { isStatus, KubeApiError } from '../kube/client/kube-api-error.js';
import type { KubeClient } from '../kube/client/kube-client.js';
import { collectionPath, objectPath, type ServedKind } from '../kube/client/resource-path.js';
import type { LeadershipTerm } from '../kube/election/leadership.js';
import { decodeObject } from '../kube/watch/decode-object.js';
import { sameValue } from '../kube/watch/same-value.js';
import type { ObjectVersion, ObsoleteService, PlannedService } from '../planning/status-plan.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { FIELD_MANAGER } from './api-writes.js';
import { ownerOf, type ServiceManifest } from './infrastructure-service.js';

export interface ServiceRequestsOptions {
  readonly client: Pick<KubeClient, 'list' | 'patch' | 'delete'>;
  /** `Discovery.find` */
  readonly findKind: (kind: Kind) => ServedKind | undefined;
  /** `ingress_class`, which needs no IngressClass. */
  readonly ingressClass?: string;
  readonly clock: Clock;
}

export interface ServiceChange {
  readonly planned: PlannedService;
  readonly manifest: ServiceManifest;
  /** The Service in the snapshot that the plan was made from. */
  readonly observed: Service | undefined;
  /** The resourceVersion that the last apply of this manifest returned. */
  readonly appliedVersion: string | undefined;
}

export type Annotations = Readonly<Record<string, string>>;

export type ServiceOutcome =
  /** `kept` has the values of other controllers that stay in place of planned ones. */
  | { readonly result: 'written'; readonly version?: string | undefined; readonly kept?: Annotations }
  /** Nothing is written until the watch has caught up with the API server. */
  | { readonly result: 'waiting' }
  | { readonly result: 'blocked'; readonly reason: string };

const WAITING: ServiceOutcome = { result: 'waiting' };
/** The API server records the field manager before admission, and the creation time after it. */
const ADMISSION_MS = 5_000;
const SERVICES = { group: '', version: 'v1', plural: 'services', namespaced: true };

export class ServiceRequests {
  readonly #options: ServiceRequestsOptions;
  /** Settles when the last write that takes a pod port has ended. */
  #allocations: Promise<unknown> = Promise.resolve();

  constructor(options: ServiceRequestsOptions) {
    this.#options = options;
  }

  /** Rejects if a request fails. */
  async apply(change: ServiceChange, term: LeadershipTerm): Promise<ServiceOutcome> {
    const { planned, manifest, observed, appliedVersion } = change;
    const owner = ownerOf(planned);
    const raw = await this.#read(SERVICES, manifest.metadata, term);
    const resourceVersion = textAt(raw, 'metadata', 'resourceVersion');
    if (resourceVersion === undefined ? await this.#isGone(owner, term) : resourceVersion === appliedVersion)
      return WAITING;
    const isAddress = 'gateway' in planned && planned.service !== undefined;
    if (!isAddress && raw !== undefined && !isCreatedFor(owner, raw))
      return { result: 'blocked', reason: 'another Service has that name' };
    const kept = valuesOfOtherControllers(manifest, raw);
    const body = bodyOf(manifest, kept, resourceVersion);
    const outcome = await (isAddress
      ? this.#applyAddress(body, toService(raw), observed, term)
      : this.#patch(body, term));
    return outcome.result === 'written' ? { ...outcome, kept } : outcome;
  }

  /** Deletes the Service if the API server confirms that its owner is gone or no longer needs it. */
  async release(obsolete: ObsoleteService, term: LeadershipTerm): Promise<ServiceOutcome> {
    const { service, owner, unneededBy } = obsolete;
    const { ingressClass } = this.#options;
    const live = await this.#readObject(owner, term);
    if (unneededBy) {
      if (live !== undefined && !(isVersion(live, unneededBy) && (await this.#hasSameClass(obsolete, term))))
        return WAITING;
    } else if (owner.kind === 'IngressClass') {
      if (live !== undefined || owner.name === ingressClass)
        return {
          result: 'blocked',
          reason: `Ingress class ${owner.name} exists, although no Ingress uses it`,
        };
    } else if (live !== undefined) {
      const reason = `Gateway ${owner.namespace}/${owner.name} exists, although this installation does not see it`;
      return { result: 'blocked', reason };
    }
    return this.#delete(service, term);
  }

  async #delete(service: ObjectRef, term: LeadershipTerm): Promise<ServiceOutcome> {
    const { client, clock } = this.#options;
    if (isNewlyRestored(await this.#read(SERVICES, service, term), clock.now()))
      return { result: 'blocked', reason: 'it was restored less than an hour ago, and its owner may follow' };
    if (!term.isCurrent()) return WAITING;
    try {
      await client.delete(objectPath(SERVICES, service), { uid: service.uid }, term.signal);
    } catch (error) {
      if (!isStatus(error, 404)) throw error;
    }
    return { result: 'written' };
  }

  /** Whether the class and its parameters are still those that the plan was made from. */
  async #hasSameClass({ gatewayClass, parameters }: ObsoleteService, term: LeadershipTerm): Promise<boolean> {
    if (gatewayClass) {
      const live = await this.#readObject(
        { kind: 'GatewayClass', namespace: '', name: gatewayClass.name },
        term,
      );
      if (!isVersion(live, gatewayClass)) return false;
    }
    if (!parameters) return true;
    const live = await this.#readObject({ kind: 'ConfigMap', ...parameters }, term);
    if (live === undefined) return false;
    const decoded = decodeObject('ConfigMap', live);
    return 'object' in decoded && sameValue(decoded.object.data ?? {}, parameters.data);
  }

  async #applyAddress(
    manifest: ServiceManifest,
    live: Service | undefined,
    observed: Service | undefined,
    term: LeadershipTerm,
  ): Promise<ServiceOutcome> {
    // The plan keeps the pod ports that it saw. Writing it over newer ones would move the listeners back and forth.
    if (!sameValue(live?.spec.ports, observed?.spec.ports)) return WAITING;
    const held = new Set(live?.spec.ports.map(assignedPortOf));
    const added = (manifest.spec.ports ?? [])
      .map(({ targetPort }) => targetPort)
      .filter((port) => !held.has(port));
    const write = (): Promise<ServiceOutcome> => this.#patch(withFreePortNames(manifest, live), term);
    return added.length === 0 ? write() : this.#allocate(manifest.metadata.namespace, added, term, write);
  }

  /** One at a time, so that each write sees the ports of all earlier ones. */
  #allocate(
    namespace: string,
    ports: readonly number[],
    term: LeadershipTerm,
    write: () => Promise<ServiceOutcome>,
  ): Promise<ServiceOutcome> {
    const outcome = this.#allocations.then(async () => {
      const { items } = await this.#options.client.list(collectionPath(SERVICES, namespace), {}, term.signal);
      const isTaken = items
        .flatMap((item) => toService(item) ?? [])
        .filter(resemblesAddressService)
        .some(({ spec }) => spec.ports.some((port) => ports.includes(targetNumberOf(port))));
      return isTaken ? WAITING : write();
    });
    this.#allocations = outcome.catch(() => undefined);
    return outcome;
  }

  async #patch(body: ServiceManifest, term: LeadershipTerm): Promise<ServiceOutcome> {
    if (!term.isCurrent()) return WAITING;
    const stored = await this.#options.client.patch(
      objectPath(SERVICES, body.metadata),
      { type: 'apply', body, fieldManager: FIELD_MANAGER, force: true },
      term.signal,
    );
    return { result: 'written', version: textAt(stored, 'metadata', 'resourceVersion') };
  }

  async #isGone(owner: ObjectRef, term: LeadershipTerm): Promise<boolean> {
    return !isImplied(owner) && uidOf(await this.#readObject(owner, term)) !== owner.uid;
  }

  async #readObject(ref: Omit<ObjectRef, 'uid'>, term: LeadershipTerm): Promise<unknown> {
    const served = this.#options.findKind(ref.kind);
    if (served) return this.#read(served, ref, term);
    throw new KubeApiError(`the API server does not serve the kind ${ref.kind}`, {
      status: 404,
      reason: 'NotFound',
    });
  }

  /**
   * Lists by name. An empty list proves that the object does not exist, whereas a GET also responds with 404 if the API
   * version is no longer served.
   */
  async #read(
    kind: ServedKind,
    { namespace, name }: Pick<ObjectRef, 'namespace' | 'name'>,
    { signal }: LeadershipTerm,
  ): Promise<unknown> {
    const query = { fieldSelector: `metadata.name=${name}` };
    const { items } = await this.#options.client.list(collectionPath(kind, namespace), query, signal);
    return items[0];
  }
}

/** A copy from a backup has no field manager entry of this controller, or one that is older than the object. */
function isNewlyRestored(service: unknown, nowMs: number): boolean {
  const createdMs = Date.parse(textAt(service, 'metadata', 'creationTimestamp') ?? '');
  const isCopied = (entry: unknown): boolean =>
    Date.parse(textAt(entry, 'time') ?? '') < createdMs - ADMISSION_MS;
  const own = listAt(service, 'metadata', 'managedFields').filter(
    (one) => textAt(one, 'manager') === FIELD_MANAGER,
  );
  return nowMs - createdMs < RESTORE_MS && own.every(isCopied);
}

/**
 * The planned annotations to which a controller of the Service, known by writing its status, has given another value. It
 * would write that value again, so the value stays, unless more clients might then reach the load balancer.
 */
function valuesOfOtherControllers(
  { metadata: { annotations = {} }, spec }: ServiceManifest,
  live: unknown,
): Annotations {
  const controllers = managersOf(live, 'f:status');
  const kept: Record<string, string> = {};
  for (const [key, planned] of Object.entries(annotations)) {
    const value = textAt(live, 'metadata', 'annotations', key) ?? planned;
    if (value === planned || key.startsWith('trickstercache.org/') || filtersClients(key)) continue;
    const managers = managersOfAnnotation(live, key);
    const isTheirs = !managers.includes(FIELD_MANAGER) && managers.some((name) => controllers.includes(name));
    const reaches = reachesOf({ ...annotations, ...kept, [key]: value }, spec);
    if (isTheirs && wideningsOf(reachesOf(annotations, spec), reaches).length === 0) kept[key] = value;
  }
  return kept;
}

export function managersOfAnnotation(service: unknown, key: string): readonly string[] {
  return managersOf(service, 'f:metadata', 'f:annotations', `f:${key}`);
}

function managersOf(service: unknown, ...field: readonly string[]): readonly string[] {
  return listAt(service, 'metadata', 'managedFields')
    .filter((entry) => valueAt(entry, 'fieldsV1', ...field) !== undefined)
    .map((entry) => textAt(entry, 'manager') ?? '');
}

function bodyOf(
  manifest: ServiceManifest,
  kept: Annotations,
  resourceVersion: string | undefined,
): ServiceManifest {
  const { annotations } = manifest.metadata;
  const own = Object.entries(annotations ?? {}).filter(([key]) => !Object.hasOwn(kept, key));
  const metadata = {
    ...manifest.metadata,
    ...(annotations && { annotations: Object.fromEntries(own) }),
    ...(resourceVersion !== undefined && { resourceVersion }),
  };
  return { ...manifest, metadata };
}

function toService(raw: unknown): Service | undefined {
  const decoded = raw === undefined ? undefined : decodeObject('Service', raw);
  return decoded && 'object' in decoded ? decoded.object : undefined;
}

function isVersion(raw: unknown, { uid, generation }: ObjectVersion): boolean {
  return uidOf(raw) === uid && (numberAt(raw, 'metadata', 'generation') ?? 0) === generation;
}

function uidOf(raw: unknown): string | undefined {
  return textAt(raw, 'metadata', 'uid');
}

function isCreatedFor({ kind, name }: ObjectRef, service: unknown): boolean {
  const metadata = valueAt(service, 'metadata');
  return (
    listAt(metadata, 'managedFields').some((entry) => textAt(entry, 'manager') === FIELD_MANAGER) ||
    listAt(metadata, 'ownerReferences').some(
      (one) => textAt(one, 'kind') === kind && textAt(one, 'name') === name,
    )
  );
}

/** A port whose number was edited belongs to its editor and keeps its name. The API server refuses a name twice. */
function withFreePortNames(manifest: ServiceManifest, live: Service | undefined): ServiceManifest {
  const ports = (manifest.spec.ports ?? []).map((port) =>
    live?.spec.ports.some(
      (one) => one.name === port.name && (one.port !== port.port || one.protocol !== port.protocol),
    )
      ? { ...port, name: `${port.name}-${port.targetPort}` }
      : port,
  );
  return { ...manifest, spec: { ...manifest.spec, ports } };
}
