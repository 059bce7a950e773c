/**
 * A probe says whether a setting has its effect on one kind of traffic, and throws if valid traffic fails.
 *
 * No result depends on timing or chance. An expected event is awaited for as long as it takes, and only an event that must
 * not occur is given a fixed time. A slow machine can therefore miss a fault, but cannot report a false one.
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { waitFor } from '../until.js';
import { ALLOWED } from './credentials.js';
import type { Flow, FlowRequest } from './flow.js';
import type { Pod, Visit } from './pods.js';
import type { SiteGateway } from './site-gateway.js';
import { NAMESPACE, type Site } from './site.js';
import { isStream, type Kind, TUNNELS } from './traffic-kinds.js';

export type Probe = (cell: Cell) => Promise<boolean>;

type Condition = () => boolean | Promise<boolean>;

/** An expected event gets a number of checks instead of a time, so that a busy machine has as many as an idle one. */
const EVENT_CHECKS = 200;
const RESPONSE_MS = 300_000;
const NO_EVENT_MS = 1_500;
const BACKEND_PODS: readonly Pod[] = ['first', 'second', 'clusterIp'];

interface CellInit {
  readonly gateway: SiteGateway;
  readonly site: Site;
  readonly kind: Kind;
  readonly expectsEffect: boolean;
  /** What requests have by default, such as credentials. */
  readonly client: FlowRequest;
  /** Lets other probes run while this one waits. */
  readonly release: () => void;
}

/** One setting at one place with one kind of traffic. */
export class Cell {
  readonly kind: Kind;
  readonly #init: CellInit;
  readonly #flows: Flow[] = [];

  constructor(init: CellInit) {
    [this.#init, this.kind] = [init, init.kind];
  }

  open(request: FlowRequest = {}, kind = this.kind): Flow {
    const { gateway, site, client } = this.#init;
    const flow = gateway.open(site, kind, { ...client, ...request });
    this.#flows.push(flow);
    return flow;
  }

  /** Resolves when the response is complete, or a tunnel is established. */
  async send(request: FlowRequest = {}, kind = this.kind): Promise<Flow> {
    const flow = this.open(request, kind);
    if (kind === 'udp' && (request.from ?? ALLOWED) !== ALLOWED) {
      // A refused datagram has no response. One worker handles datagrams in order, so a later one shows that it was dropped.
      await this.#waitFor('the datagram', () => flow.isSent);
      await this.send({ from: ALLOWED });
      if (this.visitsOf(flow).length === 0) return flow;
    }
    await this.#waitFor('the response', () => this.isComplete(flow));
    flow.close();
    return flow;
  }

  /** Resolves when a pod has the request, and keeps it open there. */
  async hold(request: FlowRequest = {}): Promise<Flow> {
    const flow = this.open({ verb: 'hang', ...request });
    await this.#waitFor('the request', () => flow.isOver || this.visitsOf(flow).length > 0);
    return flow;
  }

  async repeat(times: number, request?: FlowRequest): Promise<readonly Flow[]> {
    const flows: Flow[] = [];
    while (flows.length < times) flows.push(await this.send(request));
    return flows;
  }

  isComplete({ isOver, status }: Flow): boolean {
    return isOver || (status === 200 && TUNNELS.includes(this.kind));
  }

  visitsOf({ id }: Flow, pods = BACKEND_PODS): readonly Visit[] {
    return (this.#init.gateway.pods.visits.get(id) ?? []).filter(({ pod }) => pods.includes(pod));
  }

  works(flow: Flow): boolean {
    return flow.status === 200 && this.visitsOf(flow).length > 0;
  }

  /** The last visit of a request that must work. */
  served(flow: Flow): Visit {
    if (!this.works(flow)) throw new Error(`valid traffic gets ${flow.status} ${flow.body.slice(0, 80)}`);
    return this.visitsOf(flow).at(-1)!;
  }

  logs(text: string): boolean {
    return this.#init.gateway.log.includes(text);
  }

  /** Whether the gateway has logged this message about the Service port of the cell. */
  logsOfBackend(message: string): boolean {
    const { gateway, site } = this.#init;
    const backend = `Service/${NAMESPACE}/${site.name}/${site.portOf(site.roleOf(this.kind))}`;
    return new RegExp(`${backend}\\b.*${message}`).test(gateway.log);
  }

  /** For an effect that is an event. */
  causes(event: Condition): Promise<boolean> {
    return this.#occurs(event, this.#init.expectsEffect, NO_EVENT_MS);
  }

  /** For an effect that prevents an event, which otherwise occurs within `ms` on an idle machine. */
  async prevents(event: Condition, ms = NO_EVENT_MS): Promise<boolean> {
    return !(await this.#occurs(event, !this.#init.expectsEffect, ms));
  }

  /** For an effect that a stalled pod can hide or imitate for a while, because the gateway reacts to the stall. */
  async settlesOn(hasEffect: Condition): Promise<boolean> {
    const { expectsEffect } = this.#init;
    return expectsEffect === (await this.#occurs(async () => (await hasEffect()) === expectsEffect, true, 0));
  }

  close(): void {
    for (const flow of this.#flows) flow.close();
  }

  async #occurs(event: Condition, isExpected: boolean, ms: number): Promise<boolean> {
    if (await event()) return true;
    const release = setTimeout(this.#init.release, 100);
    let hasOccurred = false;
    for (let left = isExpected ? EVENT_CHECKS : 1; left > 0 && !hasOccurred; left--) {
      await sleep(isExpected ? 250 : ms);
      hasOccurred = await event();
    }
    clearTimeout(release);
    return hasOccurred;
  }

  #waitFor(subject: string, condition: Condition): Promise<void> {
    return waitFor(subject, condition, 5, RESPONSE_MS);
  }
}

/** The first request reaches no pod, and the second one works. */
export function refuses(
  bad: FlowRequest,
  good: FlowRequest | ((cell: Cell) => Promise<FlowRequest>) = {},
): Probe {
  return async (cell) => {
    const refused = await cell.send(bad);
    if (cell.works(refused)) return false;
    if (refused.status >= 500 || cell.visitsOf(refused).length > 0)
      throw new Error(`the refusal is ${refused.status}`);
    cell.served(await cell.send(typeof good === 'function' ? await good(cell) : good));
    return true;
  };
}

export function admits(request: FlowRequest): Probe {
  return async (cell) => cell.works(await cell.send(request));
}

/** Looks at what the pod has received. */
export function backendSees(check: (visit: Visit) => boolean, request?: FlowRequest): Probe {
  return async (cell) => check(cell.served(await cell.send(request)));
}

export function backendGets(header: string, value: RegExp, request?: FlowRequest): Probe {
  return backendSees(({ headers }) => value.test(String(headers[header] ?? '')), request);
}

export function clientSees(check: (flow: Flow) => boolean, request?: FlowRequest): Probe {
  return async (cell) => check(await cell.send(request));
}

export function clientGets(header: string, value: RegExp, request?: FlowRequest): Probe {
  return clientSees(({ headers }) => value.test(String(headers[header] ?? '')), request);
}

export function respondsWith(status: number, request?: FlowRequest): Probe {
  return clientSees((flow) => flow.status === status, request);
}

/** The pods of consecutive requests. Plain round-robin over two pods never chooses the same one three times in a row. */
export async function podsOf(
  cell: Cell,
  times: number,
  request?: FlowRequest,
): Promise<ReadonlySet<Pod | undefined>> {
  const flows = await cell.repeat(times, request);
  return new Set(flows.map((flow) => cell.visitsOf(flow).at(-1)?.pod));
}

export const keepsPod: Probe = async (cell) => {
  const pods = await podsOf(cell, 3);
  return pods.size === 1 && !pods.has(undefined);
};

/** Streams fail over without a sign to the client, so only the log shows that their dead pod is out of service. */
export function avoidsSecondPod(request?: FlowRequest): Probe {
  return (cell) =>
    cell.causes(async () => {
      if (isStream(cell.kind)) cell.open();
      else if ([...(await podsOf(cell, 4, request))].join() !== 'first') return false;
      return cell.logsOfBackend('endpoint is unhealthy');
    });
}
