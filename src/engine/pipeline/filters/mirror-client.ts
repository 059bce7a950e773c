import type { TrafficCounters } from '../../../shared/telemetry/traffic-counters.js';
import { fairRoom, isWithinFairShare } from '../../../shared/util/fair-share.js';
import type { UpstreamTarget } from '../exchange/backend/upstream.js';
import type { MirrorExchange } from '../exchange/exchange.js';
import { writeCdnLoop } from '../exchange/message/cdn-loop.js';
import type { RequestHead } from '../exchange/message/heads.js';
import type { TimerWheel } from '../../base/time/timer-wheel.js';
import type { MirrorSender } from './mirror.js';
import { MirroredRequest } from './mirrored-request.js';
import type { Signer } from './signer.js';

/** The parameter of `CDN-Loop` that marks a mirrored request. It is signed, so a client cannot use it to evade a mirror. */
const MARK = 'mirror=';
const PURPOSE = 'mirrored request';

export interface MirrorClientServices {
  readonly counters: Pick<TrafficCounters, 'count'>;
  readonly wheel: TimerWheel;
  readonly signer: Signer;
  /** Descriptors that this worker may use. */
  readonly descriptors: number;
}

/** Sends mirrored requests and discards their responses. A slow or failing mirror never affects the original request. */
export class MirrorClient implements MirrorSender {
  readonly #services: MirrorClientServices;
  readonly #slots: MirrorSlots;

  constructor(services: MirrorClientServices) {
    this.#services = services;
    this.#slots = new MirrorSlots(services.descriptors);
  }

  send(exchange: MirrorExchange, upstream: UpstreamTarget, head: RequestHead): void {
    if (this.#isMirrored(exchange.cdnLoop)) return;
    const { counters, wheel, signer } = this.#services;
    const namespace = exchange.rule?.namespace ?? '';
    if (!this.#slots.take(namespace, upstream.key)) {
      counters.count('mirrorsDropped', 1);
      return;
    }
    writeCdnLoop(head.fields, exchange.cdnLoop, MARK + signer.sign('1', PURPOSE));
    const mirrored = new MirroredRequest(wheel, namespace, head, (isCompleted) => {
      this.#slots.give(namespace, upstream.key);
      counters.count(isCompleted ? 'mirrorsSent' : 'mirrorsDropped', 1);
    });
    mirrored.open(upstream);
    if (head.contentLength !== 0) exchange.tapBody(mirrored);
  }

  /** A forged mark can only stand before a real one, so the last mark decides. */
  #isMirrored(cdnLoop: string): boolean {
    const at = cdnLoop.lastIndexOf(MARK);
    if (at < 0) return false;
    const [token = ''] = cdnLoop.slice(at + MARK.length).split(',', 1);
    return this.#services.signer.verify(token, PURPOSE) !== undefined;
  }
}

const MAX_IN_FLIGHT = 1024;
/** Each mirrored request may need a connection, and mirrors matter less than clients. */
const DESCRIPTOR_SHARE = 1 / 4;

/** The mirrored requests that a worker has in flight, shared fairly between namespaces and between the targets of each. */
class MirrorSlots {
  readonly #byNamespace = new Map<string, number>();
  readonly #byTarget = new Map<string, number>();
  #free: number;

  constructor(descriptors: number) {
    this.#free = Math.min(MAX_IN_FLIGHT, Math.floor(descriptors * DESCRIPTOR_SHARE));
  }

  take(namespace: string, target: string): boolean {
    const room = fairRoom(this.#byNamespace.get(namespace) ?? 0, this.#free);
    const held = this.#byTarget.get(`${namespace} ${target}`) ?? 0;
    // The first request to a target needs only the room of its namespace.
    if (room < 1 || (held > 0 && !isWithinFairShare(held + 1, room - 1))) return false;
    this.#count(namespace, target, 1);
    return true;
  }

  give(namespace: string, target: string): void {
    this.#count(namespace, target, -1);
  }

  #count(namespace: string, target: string, change: number): void {
    this.#free -= change;
    add(this.#byNamespace, namespace, change);
    add(this.#byTarget, `${namespace} ${target}`, change);
  }
}

function add(counts: Map<string, number>, key: string, change: number): void {
  const count = (counts.get(key) ?? 0) + change;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}
