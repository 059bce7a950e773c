/** Records whom a control refuses, or would refuse in detect mode. Workers publish the counts in batches. */
import { hash } from 'node:crypto';

import { isInNamespace, parseNamespacedName } from '../../../shared/formats/object-keys.js';
import { type DetectableControl, isDetecting, LEADING_SIZE, originOf } from '../../../shared/ir/denials.js';
import { type LeadingCount, LeadingCounts } from '../../../shared/util/collections/leading-counts.js';
import type { CheckedConnection } from '../exchange/connection-record.js';
import type { LimitExchange, StepExchange } from '../exchange/exchange.js';

/** What one control of one worker has seen since its last batch. */
export interface DenialBatch {
  readonly key: string;
  /** Refusals or detections, by the key of the route. */
  readonly routes: ReadonlyMap<string, number>;
  readonly detection?: {
    /** See `detectionIdOf`. */
    readonly id: string;
    /** The routes are in the namespace of the policy. Those of other namespaces have a batch of their own. */
    readonly isOwn: boolean;
    /** All requests and connections that the control has checked. */
    readonly checked: number;
    readonly clients: readonly LeadingCount[];
    readonly keys: readonly LeadingCount[];
  };
}

/** Identifies a control together with its settings. Figures start anew when it changes. */
export function detectionIdOf(control: DetectableControl): string {
  return hash('sha1', JSON.stringify(control), 'base64');
}

const BATCH_MS = 250;

class PendingBatch {
  checked = 0;
  readonly routes = new Map<string, number>();
  readonly clients = new LeadingCounts(LEADING_SIZE);
  readonly keys = new LeadingCounts(LEADING_SIZE);
}

/** The one place that decides whether a control's denial is enforced. */
export class DenialRecorder {
  readonly isDetecting: boolean;
  /** The policy that has the control. */
  readonly policy: string;
  readonly #namespace: string;
  readonly #key: string;
  readonly #id: string;
  /** How `wouldDeny` names the control. */
  readonly #label: string;
  readonly #publish: (batch: DenialBatch) => void;
  /** By `isOwn`. */
  readonly #pending = new Map<boolean, PendingBatch>();

  constructor(control: DetectableControl, publish: (batch: DenialBatch) => void) {
    const origin = originOf(control.key);
    this.isDetecting = isDetecting(control);
    this.policy = origin.policy;
    this.#namespace = parseNamespacedName(origin.policy).namespace;
    this.#key = control.key;
    this.#id = this.isDetecting ? detectionIdOf(control) : '';
    this.#label = `${origin.policy}:${origin.control}`;
    this.#publish = publish;
  }

  /** Counts a request towards the total of a control in detect mode. A request can enter several rules, but counts once. */
  countRequest(exchange: LimitExchange): void {
    if (this.isDetecting && exchange.isFirstPass(this.#label))
      this.#batch(exchange.rule?.route ?? '').checked++;
  }

  /** The same for a connection or UDP session. */
  countConnection(route: string): void {
    if (this.isDetecting) this.#batch(route).checked++;
  }

  /** Whether this control is in detect mode, and another of its policy would have ended the request before it. */
  isPreempted({ wouldDeny }: StepExchange): boolean {
    return this.isDetecting && wouldDeny?.some((label) => label.startsWith(`${this.policy}:`)) === true;
  }

  /**
   * Records that the control denies a request. Returns true if the caller must refuse it.
   *
   * @param key what the control has judged, other than the address. It must hold no credential.
   */
  refusesRequest(exchange: StepExchange, key?: string, address = exchange.client.address): boolean {
    if (this.isDetecting) {
      const labels = (exchange.wouldDeny ??= []);
      if (labels.includes(this.#label)) return false;
      labels.push(this.#label);
    }
    return this.#refusesClient(exchange.rule?.route ?? '', address, key);
  }

  /** The same for a connection or UDP session. */
  refusesConnection(connection: CheckedConnection, address: string, key?: string): boolean {
    if (this.isDetecting) (connection.wouldDeny ??= []).push(this.#label);
    return this.#refusesClient(connection.route ?? '', address, key);
  }

  #refusesClient(route: string, address: string, key?: string): boolean {
    const { routes, clients, keys } = this.#batch(route);
    routes.set(route, (routes.get(route) ?? 0) + 1);
    if (!this.isDetecting) return true;
    clients.add(address);
    if (key !== undefined) keys.add(key);
    return false;
  }

  #batch(route: string): PendingBatch {
    const isOwn = this.isDetecting && isInNamespace(route, this.#namespace);
    const pending = this.#pending.get(isOwn);
    if (pending) return pending;
    const batch = new PendingBatch();
    this.#pending.set(isOwn, batch);
    setTimeout(() => {
      this.#pending.delete(isOwn);
      this.#send(batch, isOwn);
    }, BATCH_MS).unref();
    return batch;
  }

  #send({ checked, routes, clients, keys }: PendingBatch, isOwn: boolean): void {
    const detection = { id: this.#id, isOwn, checked, clients: clients.list(), keys: keys.list() };
    this.#publish({ key: this.#key, routes, ...(this.isDetecting && { detection }) });
  }
}
