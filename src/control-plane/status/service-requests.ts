/** The requests that change one Service. A watch may lag, so each change first reads what it depends on directly. */

import type { Service } from '../apis/core/service.js';
import { isImplied } from '../apis/ingress/implied-names.js';
import type { Kind } from '../apis/kinds.js';
import type { ObjectRef } from '../apis/object-ref.js';
import { resemblesAddressService } from '../graph/addresses/address-services.js';
import { assignedPortOf, targetNumberOf } from '../graph/addresses/pod-ports.js';
import { listAt, numberAt, textAt, valueAt } from '../kube/client/json.js';
import { isStatus, KubeApiError } from '../kube/client/kube-api-error.js';
import type { KubeClient } from '../kube/client/kube-client.js';
import { collectionPath, objectPath, type ServedKind } from '../kube/client/resource-path.js';
import type { LeadershipTerm } from '../kube/election/leadership.js';
import { decodeObject } from '../kube/watch/decode-object.js';
import { sameValue } from '../kube/watch/same-value.js';
import type { ObjectVersion, ObsoleteService, PlannedService } from '../planning/status-plan.js';
import { FIELD_MANAGER } from './api-writes.js';
import { ownerOf, type ServiceManifest } from './infrastructure-service.js';

export interface ServiceRequestsOptions {
  readonly client: Pick<KubeClient, 'list' | 'patch' | 'delete'>;
  /** `Discovery.find` */
  readonly findKind: (kind: Kind) => ServedKind | undefined;
  /** `ingress_class`, which needs no IngressClass. */
  readonly ingressClass?: string;
}

export interface ServiceChange {
  readonly planned: PlannedService;
  readonly manifest: ServiceManifest;
  /** The Service in the snapshot that the plan was made from. */
  readonly observed: Service | undefined;
  /** The resourceVersion that the last apply of this manifest returned. */
  readonly appliedVersion: string | undefined;
}

export type ServiceOutcome =
  | { readonly result: 'written'; readonly version?: string | undefined }
  /** Nothing is written until the watch has caught up with the API server. */
  | { readonly result: 'waiting' }
  | { readonly result: 'blocked'; readonly reason: string };

const WAITING: ServiceOutcome = { result: 'waiting' };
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
    const metadata = { ...manifest.metadata, ...(resourceVersion !== undefined && { resourceVersion }) };
    const body = { ...manifest, metadata };
    if ('gateway' in planned && planned.service)
      return this.#applyAddress(body, toService(raw), observed, term);
    if (raw === undefined || isCreatedFor(owner, raw)) return this.#patch(body, term);
    return { result: 'blocked', reason: 'another Service has that name' };
  }

  /** Deletes the Service if the API server confirms that its owner is gone or no longer needs it. */
  async release(obsolete: ObsoleteService, term: LeadershipTerm): Promise<ServiceOutcome> {
    const { service, owner, unneededBy } = obsolete;
    const { client, ingressClass } = this.#options;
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
    const decoded = live === undefined ? undefined : decodeObject('ConfigMap', live);
    return (
      decoded !== undefined && 'object' in decoded && sameValue(decoded.object.data ?? {}, parameters.data)
    );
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
