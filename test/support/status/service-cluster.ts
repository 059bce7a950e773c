import { BehaviorSubject, NEVER } from 'rxjs';

import { publishedService } from '../../../src/app/translation/published-service.js';
import { DEFINITIONS, type Kind } from '../../../src/control-plane/apis/kinds.js';
import type { Service } from '../../../src/control-plane/apis/core/service.js';
import { serviceNameOf } from '../../../src/control-plane/graph/addresses/address-services.js';
import { type JsonObject, textAt, valueAt } from '../../../src/control-plane/kube/client/json.js';
import { type KubeApiError, refusal } from '../../../src/control-plane/kube/client/kube-api-error.js';
import type { ListQuery } from '../../../src/control-plane/kube/client/kube-client.js';
import { objectPath, type ServedKind } from '../../../src/control-plane/kube/client/resource-path.js';
import type { Leadership } from '../../../src/control-plane/kube/election/leadership.js';
import { sameValue } from '../../../src/control-plane/kube/watch/same-value.js';
import { InfrastructureWriter } from '../../../src/control-plane/status/infrastructure-writer.js';
import { createTranslator } from '../../../src/control-plane/translation/translate.js';
import type { Translation } from '../../../src/control-plane/translation/translation.js';
import type { AnyObject } from '../../../src/control-plane/apis/objects.js';
import { isRecord } from '../../../src/shared/util/is-record.js';
import { recordingLogger } from '../kube/objects.js';
import { ManualClock } from '../manual-clock.js';
import { clusterFrom, objectFrom } from '../translation/cluster.js';
import { fakeLibraries } from '../translation/fake-libraries.js';
import { testInput, testSettings } from '../translation/settings.js';

const PUBLISHED = { namespace: 'system', name: 'edge' };

function findKind(kind: Kind): ServedKind {
  const { group, plural, namespaced } = DEFINITIONS[kind];
  return { group, version: 'v1', plural, namespaced };
}

function pathOf(kind: Kind, id: string): string {
  const [name = '', namespace = ''] = id.split('/').reverse();
  return objectPath(findKind(kind), { namespace, name });
}

function recordAt(object: unknown, ...path: readonly string[]): JsonObject {
  const found = valueAt(object, ...path);
  return isRecord(found) ? found : {};
}

/** A translator and a leading InfrastructureWriter. They see the objects of the API only when a test calls `observe`. */
export class ServiceCluster {
  /** Long after the objects were created, so that no Service counts as newly restored. */
  readonly clock = new ManualClock(Date.UTC(2027, 0, 1));
  readonly writer: InfrastructureWriter;
  /** `PATCH name` and `DELETE name`, in order. */
  readonly writes: string[] = [];
  /** Returns the error that a request (`LIST path`, `PATCH path`, `DELETE path`) fails with. */
  refuse: (request: string) => KubeApiError | undefined = () => undefined;
  readonly #objects = new Map<string, JsonObject>();
  readonly #parsed = new WeakMap<JsonObject, AnyObject>();
  readonly #translate = createTranslator(testSettings(), fakeLibraries());
  readonly #leadership$ = new BehaviorSubject<Leadership>({ leading: false });
  #version = 0;

  constructor(objects: readonly JsonObject[]) {
    this.put(...objects);
    this.writer = new InfrastructureWriter({
      client: {
        recovered$: NEVER,
        list: (path, query) => this.#request(`LIST ${path}`, () => this.#list(path, query)),
        patch: (path, { body }) =>
          this.#request(`PATCH ${path}`, () => {
            this.#apply(path, body);
            return this.#objects.get(path);
          }),
        delete: (path) => this.#request(`DELETE ${path}`, () => this.#objects.delete(path)),
      },
      findKind,
      leadership$: this.#leadership$,
      onProblems: () => undefined,
      clock: this.clock,
      logger: recordingLogger([]),
    });
    this.writer.start();
    this.beginTerm();
  }

  beginTerm(): void {
    const term = { number: ++this.#version, signal: new AbortController().signal, isCurrent: () => true };
    this.#leadership$.next({ leading: true, term });
  }

  put(...objects: readonly JsonObject[]): void {
    for (const object of objects) {
      const { kind, metadata } = objectFrom(object, 'tolerant');
      const id = `${'namespace' in metadata ? metadata.namespace : ''}/${metadata.name}`;
      const stamps = { uid: `uid-${id}`, resourceVersion: String(++this.#version) };
      this.#objects.set(pathOf(kind, id), {
        ...object,
        metadata: { ...recordAt(object, 'metadata'), ...stamps },
      });
    }
  }

  remove(kind: Kind, id: string): void {
    this.#objects.delete(pathOf(kind, id));
  }

  /** The Service that provides the address of a Gateway. */
  serviceOf(gateway: string): Service | undefined {
    const raw = this.#objects.get(pathOf('Service', `${PUBLISHED.namespace}/${serviceNameOf(gateway)}`));
    const object = raw && objectFrom(raw, 'tolerant');
    return object?.kind === 'Service' ? object : undefined;
  }

  /** Runs a pass on the objects that the watches have delivered. */
  async observe(isDelivered: (object: AnyObject) => boolean = () => true): Promise<Translation> {
    const objects = [...this.#objects.values()].map((raw) => {
      const object = this.#parsed.get(raw) ?? objectFrom(raw, 'tolerant');
      this.#parsed.set(raw, object);
      return object;
    });
    const cluster = clusterFrom(objects.filter(isDelivered));
    const translation = this.#translate(testInput(cluster, publishedService(cluster, PUBLISHED)));
    this.writer.publish({ ...translation, cluster });
    await this.clock.advance(0);
    return translation;
  }

  /** Lets retries and watches catch up. */
  async settle(): Promise<Translation> {
    for (let round = 0; round < 3; round++) {
      await this.observe();
      await this.clock.advance(30_000);
    }
    return this.observe();
  }

  async #request<T>(request: string, respond: () => T): Promise<T> {
    await Promise.resolve();
    const error = this.refuse(request);
    if (error) throw error;
    if (!request.startsWith('LIST')) this.writes.push(request.replace(/ .*\//, ' '));
    return respond();
  }

  #list(path: string, { fieldSelector = '' }: ListQuery) {
    const name = fieldSelector.slice('metadata.name='.length);
    const items = [...this.#objects]
      .filter(([key]) => (name === '' ? key.startsWith(`${path}/`) : key === `${path}/${name}`))
      .map(([, object]) => object);
    return { items, resourceVersion: String(this.#version) };
  }

  /** Keeps the annotations and fields that the body lacks, as a server-side apply keeps those of other managers. */
  #apply(path: string, body: object): void {
    const before = this.#objects.get(path);
    const version = textAt(body, 'metadata', 'resourceVersion');
    if (version !== undefined && version !== textAt(before, 'metadata', 'resourceVersion'))
      throw refusal(path, 409, { reason: 'Conflict' });
    const merged = (...field: readonly string[]) => ({
      ...recordAt(before, ...field),
      ...recordAt(body, ...field),
    });
    const metadata = { ...merged('metadata'), annotations: merged('metadata', 'annotations') };
    const after = { ...before, ...body, metadata, spec: merged('spec') };
    if (!sameValue(before, after)) this.put(after);
  }
}
