import type { HttpRoute } from '../../../shared/ir/http.js';
import type { ControlStep, ControlTypes, PlainControl } from '../../pipeline/access/compiled-control.js';
import { joinControlMemory } from '../../pipeline/access/control-memory.js';
import type { ConfigurationDelta } from '../data-plane/configuration-delta.js';
import type { SectionDelta } from '../data-plane/section-delta.js';
import {
  budgetsOf,
  joinBudget,
  joinCounts,
  memoryOfBudget,
  memoryOfCounts,
} from '../../pipeline/exchange/shared-counts.js';
import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';

/** How many controls that are no longer served keep their memory. The one that left first loses it. */
const MAX_RETAINED = 256;

/** Memory by the key of the route, access control or Service that counts in it. A pool has the type of its controls. */
export type CounterBuffers = readonly (readonly [key: string, memory: SharedArrayBuffer])[];

/**
 * The shared memory in which workers count, kept for workers that start later. A changed route or control starts from
 * zero.
 */
export class SharedBuffers {
  readonly #ofRoutes = new Map<string, SharedArrayBuffer>();
  readonly #ofControls = new Map<string, SharedArrayBuffer>();
  readonly #pools = new Map<string, SharedArrayBuffer>();
  readonly #retained = new BoundedMap<SharedArrayBuffer>(MAX_RETAINED);
  /** The retry budgets that each route counts in. A budget lasts as long as any route uses it. */
  readonly #budgetsOfRoutes = new Map<string, CounterBuffers>();
  readonly #steps = new Map<string, ControlStep>();
  /** The result of `memoryNameOf` for each control that has one, by key. */
  readonly #memoryNames = new Map<string, string>();
  readonly #types: ControlTypes;

  constructor(types: ControlTypes) {
    this.#types = types;
  }

  /** Allocates memory for the routes and controls of a revision that is about to be served. */
  allocate({ routes, accessControls }: ConfigurationDelta): CounterBuffers {
    for (const control of accessControls?.upserts ?? []) {
      const pool = this.#pools.get(control.type) ?? this.#types.stepOf(control).createPool?.();
      if (pool) this.#pools.set(control.type, pool);
    }
    return [
      ...(accessControls ? this.#pools : []),
      ...create(routes, memoryOfCounts),
      ...this.#allocateBudgets(routes?.upserts ?? []),
      ...(accessControls ? this.#allocateControls(accessControls) : []),
    ];
  }

  #allocateControls(controls: SectionDelta<PlainControl>): CounterBuffers {
    const formerKeys = new Map(changedKeys(controls).map((key) => [this.#memoryNames.get(key), key]));
    return create(controls, (control) => {
      const step = this.#types.stepOf(control);
      const key = step.memoryNameOf ? formerKeys.get(step.memoryNameOf(control)) : control.key;
      return step.createMemory?.(control, key === undefined ? undefined : this.ofControl(key));
    });
  }

  #allocateBudgets(routes: readonly HttpRoute[]): CounterBuffers {
    const services = new Set(routes.flatMap(budgetsOf).map(({ service }) => service));
    if (services.size === 0) return [];
    const known = this.#budgets();
    return [...services].map((service) => [service, known.get(service) ?? memoryOfBudget()]);
  }

  #budgets(): ReadonlyMap<string, SharedArrayBuffer> {
    return new Map([...this.#budgetsOfRoutes.values()].flat());
  }

  #keepBudgets(
    { upserts, removals }: SectionDelta<HttpRoute>,
    created: ReadonlyMap<string, SharedArrayBuffer>,
  ): void {
    for (const key of removals) this.#budgetsOfRoutes.delete(key);
    for (const route of upserts) {
      const budgets = budgetsOf(route).flatMap(({ service }) => {
        const memory = created.get(service);
        return memory ? [[service, memory] as const] : [];
      });
      if (budgets.length > 0) this.#budgetsOfRoutes.set(route.key, budgets);
      else this.#budgetsOfRoutes.delete(route.key);
    }
  }

  /** Called once the revision is served. */
  keep({ routes, accessControls }: ConfigurationDelta, buffers: CounterBuffers): void {
    const created = new Map(buffers);
    if (accessControls) this.#retain(accessControls, created);
    replace(this.#ofRoutes, routes, created);
    if (routes) this.#keepBudgets(routes, created);
    replace(this.#ofControls, accessControls, created);
    if (accessControls) this.#keepSteps(accessControls);
  }

  #keepSteps({ upserts, removals }: SectionDelta<PlainControl>): void {
    for (const key of removals) {
      this.#steps.delete(key);
      this.#memoryNames.delete(key);
    }
    for (const control of upserts) {
      const step = this.#types.stepOf(control);
      this.#steps.set(control.key, step);
      if (step.memoryNameOf) this.#memoryNames.set(control.key, step.memoryNameOf(control));
    }
  }

  /** A control leaves with its last route or its Secret, and may return at any time. */
  #retain(controls: SectionDelta<Keyed>, created: ReadonlyMap<string, SharedArrayBuffer>): void {
    for (const key of changedKeys(controls)) {
      const memory = this.#ofControls.get(key);
      if (created.has(key)) this.#retained.delete(key);
      else if (memory && this.#steps.get(key)?.retainsMemory?.(memory) === true)
        this.#retained.set(key, memory);
    }
  }

  ofControl(key: string): SharedArrayBuffer | undefined {
    return this.#ofControls.get(key) ?? this.#retained.get(key) ?? this.#pools.get(key);
  }

  all(): CounterBuffers {
    return [...this.#ofRoutes, ...this.#ofControls, ...this.#pools, ...this.#budgets()];
  }

  /** The requests of a lost worker have ended, but it can no longer report that. */
  workerLost(): void {
    for (const [key, memory] of this.#ofControls) this.#steps.get(key)?.onWorkerLost?.(memory);
  }
}

/** In a worker, attaches the routes and controls of a revision to the memory that they count in. */
export function joinBuffers(parts: readonly ConfigurationDelta[], buffers: CounterBuffers): void {
  const byKey = new Map(buffers);
  for (const route of parts.flatMap(({ routes }) => routes?.upserts ?? [])) {
    const memory = byKey.get(route.key);
    if (memory) joinCounts(route, memory);
    for (const budget of budgetsOf(route)) {
      const ofService = byKey.get(budget.service);
      if (ofService) joinBudget(budget, ofService);
    }
  }
  for (const control of parts.flatMap(({ accessControls }) => accessControls?.upserts ?? [])) {
    const memory = byKey.get(control.key);
    if (memory) joinControlMemory(control, memory, byKey.get(control.type));
  }
}

interface Keyed {
  readonly key: string;
}

function changedKeys({ upserts, removals }: SectionDelta<Keyed>): readonly string[] {
  return [...upserts.map(({ key }) => key), ...removals];
}

function create<T extends Keyed>(
  section: SectionDelta<T> | undefined,
  memoryOf: (element: T) => SharedArrayBuffer | undefined,
): CounterBuffers {
  return (section?.upserts ?? []).flatMap((element) => {
    const memory = memoryOf(element);
    return memory ? [[element.key, memory] as const] : [];
  });
}

function replace(
  kept: Map<string, SharedArrayBuffer>,
  section: SectionDelta<Keyed> | undefined,
  created: ReadonlyMap<string, SharedArrayBuffer>,
): void {
  for (const key of section?.removals ?? []) kept.delete(key);
  for (const { key } of section?.upserts ?? []) {
    const memory = created.get(key);
    if (memory) kept.set(key, memory);
    else kept.delete(key);
  }
}
