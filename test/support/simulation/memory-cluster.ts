import { isDeepStrictEqual } from 'node:util';

import { NEVER } from 'rxjs';

import { type JsonObject, textAt, valueAt } from '../../../src/control-plane/kube/client/json.js';
import { refusal } from '../../../src/control-plane/kube/client/kube-api-error.js';
import type {
  KubeClient,
  KubePatch,
  ListPage,
  Selection,
  WatchQuery,
} from '../../../src/control-plane/kube/client/kube-client.js';
import { systemClock } from '../../../src/shared/util/async/clock.js';
import { isRecord } from '../../../src/shared/util/is-record.js';
import { type ApiPath, parsePath, type Resource, RESOURCES } from './api-paths.js';

interface Entry extends ApiPath {
  readonly object: JsonObject;
}

interface Change extends Entry {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
}

const BOOKMARK_MS = 60_000;

/**
 * An API server without I/O: versions, generations, preconditions, status, watches, load balancer addresses and the
 * deletion of namespaces. It validates nothing. `make stress-control-plane` runs the same sequences on a real one.
 */
export class MemoryCluster implements KubeClient {
  readonly recovered$ = NEVER;
  /** The plurals that discovery no longer lists. */
  readonly uninstalled = new Set<string>();
  /** The plurals whose CRD is being deleted. */
  readonly terminating = new Set<string>();
  /** By plural, the CRDs that were applied later. The others are as old as the cluster. */
  readonly crds = new Map<string, object>();
  readonly #entries = new Map<string, Entry>();
  /** The change at index i made resourceVersion i + 1. */
  readonly #changes: Change[] = [];
  readonly #watchers = new Map<AbortController, string>();
  #addresses = 0;

  list(path: string, selection: Selection): Promise<ListPage> {
    const items = [...this.#entries.values()].filter(selects(path, selection)).map(({ object }) => object);
    return Promise.resolve({ items: structuredClone(items), resourceVersion: String(this.#changes.length) });
  }

  async *watch(
    path: string,
    query: WatchQuery,
    signal: AbortSignal,
    onOpen?: () => void,
  ): AsyncGenerator<readonly string[]> {
    onOpen?.();
    const endMs = Date.now() + query.timeoutSeconds * 1000;
    let version = Number(query.resourceVersion);
    let bookmarkMs = Date.now() + BOOKMARK_MS;
    while (!signal.aborted && Date.now() < endMs) {
      const events: object[] = this.#changes
        .slice(version)
        .filter(selects(path, query))
        .map(({ type, object }) => ({ type, object }));
      version = this.#changes.length;
      if (Date.now() >= bookmarkMs) {
        bookmarkMs = Date.now() + BOOKMARK_MS;
        events.push({ type: 'BOOKMARK', object: { metadata: { resourceVersion: String(version) } } });
      }
      if (events.length > 0) yield events.map((event) => JSON.stringify(event));
      else await this.#nextChange(path, bookmarkMs - Date.now(), signal);
    }
  }

  async get(path: string): Promise<unknown> {
    await Promise.resolve();
    if (parsePath(path).plural === 'customresourcedefinitions') return this.#crd(path);
    return parsePath(path).plural === ''
      ? discover(
          path,
          RESOURCES.filter(({ plural }) => !this.uninstalled.has(plural)),
          this.terminating,
        )
      : structuredClone(this.#existing(path));
  }

  async create(collection: string, body: object): Promise<unknown> {
    await Promise.resolve();
    const target = { ...parsePath(collection), name: textAt(body, 'metadata', 'name') ?? '' };
    if (this.#entries.has(keyOf(target))) throw refusal(collection, 409, { reason: 'AlreadyExists' });
    return this.#store(target, { ...body });
  }

  async replace(path: string, body: object): Promise<unknown> {
    await Promise.resolve();
    const [target, before] = [parsePath(path), this.#existing(path, body)];
    const next = target.isStatus
      ? { ...before, status: valueAt(body, 'status') }
      : { ...body, status: before['status'] };
    return this.#store(target, next);
  }

  /** An apply is treated as a merge, which is the same for lists that one manager owns. */
  async patch(path: string, patch: KubePatch): Promise<unknown> {
    await Promise.resolve();
    if (patch.type === 'json') throw refusal(path, 415, {});
    const target = parsePath(path);
    const isNew = patch.type === 'apply' && !this.#entries.has(keyOf(target));
    const owned =
      patch.type === 'apply' ? { metadata: { managedFields: [{ manager: patch.fieldManager }] } } : {};
    return this.#store(
      target,
      merge(merge(isNew ? {} : this.#existing(path, patch.body), patch.body), owned),
    );
  }

  async delete(path: string, { uid }: { readonly uid: string | undefined }): Promise<unknown> {
    await Promise.resolve();
    const [target, object] = [parsePath(path), this.#existing(path, { metadata: { uid } })];
    const contents = [...this.#entries.values()].filter(
      ({ namespace }) => target.plural === 'namespaces' && namespace === target.name,
    );
    for (const entry of [...contents, { ...target, object }]) this.#record('DELETED', entry);
    return object;
  }

  /** Like a snapshot of etcd. The result restores it, with its resourceVersion. Open watches are not notified. */
  snapshot(): () => void {
    const [entries, version] = [[...this.#entries], this.#changes.length];
    return () => {
      this.#entries.clear();
      for (const [key, entry] of entries) this.#entries.set(key, entry);
      this.#changes.length = version;
    };
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  #crd(path: string): object {
    const [plural = ''] = parsePath(path).name.split('.');
    if (this.uninstalled.has(plural)) throw refusal(path, 404, { reason: 'NotFound' });
    if (this.terminating.has(plural)) return { metadata: { deletionTimestamp: new Date().toISOString() } };
    return this.crds.get(plural) ?? {};
  }

  async #nextChange(path: string, maxMs: number, signal: AbortSignal): Promise<void> {
    const changed = new AbortController();
    const wake = (): void => {
      changed.abort();
    };
    this.#watchers.set(changed, parsePath(path).plural);
    signal.addEventListener('abort', wake);
    await systemClock.sleep(maxMs, changed.signal);
    signal.removeEventListener('abort', wake);
    this.#watchers.delete(changed);
  }

  #existing(path: string, preconditions: object = {}): JsonObject {
    const { object } = this.#entries.get(keyOf(parsePath(path))) ?? {};
    if (!object) throw refusal(path, 404, { reason: 'NotFound' });
    for (const field of ['uid', 'resourceVersion']) {
      const expected = textAt(preconditions, 'metadata', field);
      if (expected !== undefined && expected !== textAt(object, 'metadata', field))
        throw refusal(path, 409, { reason: 'Conflict' });
    }
    return object;
  }

  #store(target: ApiPath, given: JsonObject): JsonObject {
    const { namespace, name } = target;
    if (namespace !== '') this.#existing(`/api/v1/namespaces/${namespace}`);
    const before = this.#entries.get(keyOf(target))?.object;
    const known = (field: string): unknown => valueAt(before, 'metadata', field);
    const metadata = {
      name,
      ...(namespace !== '' && { namespace }),
      uid: known('uid') ?? `uid-${this.#changes.length}`,
      resourceVersion: known('resourceVersion'),
      creationTimestamp:
        known('creationTimestamp') ?? new Date(Date.now()).toISOString().replace(/\.\d+/, ''),
      generation:
        Number(known('generation') ?? 0) +
        (before && isDeepStrictEqual(before['spec'], given['spec']) ? 0 : 1),
    };
    const object = merge(merge({}, given), { metadata });
    if (before && isDeepStrictEqual(before, object)) return structuredClone(before);
    const stored = this.#record(before ? 'MODIFIED' : 'ADDED', { ...target, object });
    this.#assignAddress({ ...target, object: stored });
    return structuredClone(stored);
  }

  #assignAddress({ object, ...target }: Entry): void {
    if (textAt(object, 'spec', 'type') !== 'LoadBalancer' || object['status'] !== undefined) return;
    const status = { loadBalancer: { ingress: [{ ip: `203.0.113.${++this.#addresses}` }] } };
    this.#record('MODIFIED', { ...target, object: { ...object, status } });
  }

  #record(type: Change['type'], entry: Entry): JsonObject {
    const object = merge(entry.object, { metadata: { resourceVersion: String(this.#changes.length + 1) } });
    this.#changes.push({ ...entry, type, object });
    if (type === 'DELETED') this.#entries.delete(keyOf(entry));
    else this.#entries.set(keyOf(entry), { ...entry, object });
    for (const [changed, plural] of this.#watchers) if (plural === entry.plural) changed.abort();
    return object;
  }
}

function keyOf({ plural, namespace, name }: ApiPath): string {
  return `${plural}/${namespace}/${name}`;
}

/** RFC 7386. Undefined removes a field as well. */
function merge(base: JsonObject, patch: object): JsonObject {
  const merged = new Map(Object.entries(base));
  for (const [field, value] of Object.entries(patch) as [string, unknown][]) {
    const old = merged.get(field);
    if (value === null || value === undefined) merged.delete(field);
    else merged.set(field, isRecord(value) ? merge(isRecord(old) ? old : {}, value) : structuredClone(value));
  }
  return Object.fromEntries(merged);
}

function selects(path: string, { fieldSelector, labelSelector }: Selection): (entry: Entry) => boolean {
  const { plural, namespace } = parsePath(path);
  const matches = (selector: string | undefined, read: (name: string) => unknown): boolean =>
    (selector?.split(',') ?? []).every((term) => {
      const [name = '', value] = term.split(/!?=/);
      return (read(name) === value) !== term.includes('!=');
    });
  return (entry) =>
    entry.plural === plural &&
    (namespace === '' || entry.namespace === namespace) &&
    matches(fieldSelector, (field) => valueAt(entry.object, ...field.split('.'))) &&
    matches(labelSelector, (label) => valueAt(entry.object, 'metadata', 'labels', label));
}

function discover(path: string, installed: readonly Resource[], terminating: ReadonlySet<string>): object {
  const verbsOf = (plural: string): readonly string[] => [
    'list',
    'delete',
    ...(terminating.has(plural) ? [] : ['create']),
  ];
  const name = path.replace(/^\/apis?\//, '');
  const resources = installed.filter(({ apiVersion }) => apiVersion === name);
  if (resources.length > 0)
    return {
      resources: resources.map(({ plural, kind }) => ({ name: plural, kind, verbs: verbsOf(plural) })),
    };
  const ofGroup = installed.find(({ apiVersion }) => apiVersion.startsWith(`${name}/`));
  if (!ofGroup) throw refusal(path, 404, { reason: 'NotFound' });
  return { versions: [{ groupVersion: ofGroup.apiVersion }] };
}

export async function eventsIn(api: MemoryCluster): Promise<readonly unknown[]> {
  return (await api.list('/api/v1/events', {})).items;
}
