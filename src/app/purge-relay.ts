/**
 * Passes the PURGE and BAN requests that one replica receives to the management ports of the others. Messages are signed with
 * the session key that the replicas share, so no token has to be configured, and none crosses the network.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { isIPv6 } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

import type { Replica } from '../control-plane/purges/replica-names.js';
import {
  PURGE_RELAYED,
  PURGE_TO_RELAY,
  RELAYS_PURGES,
  type ReplicaOutcome,
} from '../engine/cache/admin/purge-responder.js';
import type { MessageBus } from '../engine/base/threads/message-bus.js';
import type { CachePurger, PurgeRequest, PurgeResult } from '../shared/ir/purge-request.js';
import { messageOf } from '../shared/util/errors.js';
import { isRecord } from '../shared/util/is-record.js';
import { json, type Reply } from '../operations/management/management-server.js';

export const RELAY_PATH = '/trickster/purge/relay';

interface PurgeRelayOptions {
  readonly self: string;
  /** Resolves with undefined if the replicas are unknown. */
  readonly replicas: () => Promise<readonly Replica[] | undefined>;
  readonly portOf: (replica: Replica) => number;
  /** The signing key, then older keys. */
  readonly keys: () => readonly string[];
  readonly purger: CachePurger;
}

interface RelayedPurge {
  readonly sentAtMs: number;
  readonly request: PurgeRequest;
}

/** For the API server, and then for each replica. */
const TIMEOUT_MS = 5_000;
/** A purge waits this long for an unready replica. It is then repeated in the background, at this interval. */
const UNREADY_MS = 1_000;
/** For each unready replica and policy. More are replaced by one purge of the whole policy. */
const MAX_MISSED = 100;
/** Limits replays, and allows for clocks that differ. */
const MAX_AGE_MS = 5 * 60_000;

interface Failure {
  readonly problem: string;
  /** No process listens. The next one starts with an empty memory, and its disk catches up by itself. */
  readonly isDown: boolean;
}

export class PurgeRelay {
  readonly #options: PurgeRelayOptions;
  /** The purges that unready replicas have yet to acknowledge, by the replica's name. */
  readonly #missed = new Map<string, Set<PurgeRequest>>();

  constructor(options: PurgeRelayOptions) {
    this.#options = options;
  }

  /** From now on, the workers pass their purges to this relay. */
  serve(bus: MessageBus): void {
    bus.subscribe(PURGE_TO_RELAY, ({ id, request }) => {
      void this.send(request).then((outcome) => {
        bus.publish(PURGE_RELAYED, { id, outcome });
      });
    });
    bus.publish(RELAYS_PURGES, true);
  }

  /** Never rejects. */
  async send(request: PurgeRequest): Promise<ReplicaOutcome> {
    const { self } = this.#options;
    const replicas = await this.#findReplicas();
    if (typeof replicas === 'string')
      return { replicas: 0, objects: 0, problems: [`other replicas were not purged: ${replicas}`] };
    const results = await Promise.all(
      replicas
        .filter(({ name }) => name !== self)
        .map((replica) =>
          replica.isUnready
            ? this.#sendToUnready(replica, request)
            : this.#sendTo(replica, request, TIMEOUT_MS),
        ),
    );
    const counts = results.filter((result) => typeof result === 'number');
    return {
      replicas: counts.length,
      objects: counts.reduce((sum, count) => sum + count, 0),
      problems: results.flatMap((result) => (typeof result === 'object' ? [result.problem] : [])),
    };
  }

  /** Handles the message of another replica. */
  async receive(parameters: URLSearchParams): Promise<Reply> {
    const message = parameters.get('message') ?? '';
    const given = Buffer.from(parameters.get('signature') ?? '', 'hex');
    const isSigned = this.#options
      .keys()
      .map((key) => signatureOf(message, key))
      .some((expected) => expected.length === given.length && timingSafeEqual(expected, given));
    if (!isSigned)
      return { status: 403, body: 'the message is not signed with a session key of this replica\n' };
    // The signature shows that `send` wrote it.
    const { sentAtMs, request } = JSON.parse(message) as RelayedPurge;
    if (Math.abs(Date.now() - sentAtMs) > MAX_AGE_MS)
      return { status: 403, body: 'the message has expired; check the clocks\n' };
    return json(await this.#options.purger.purge(request));
  }

  /** Returns the replicas, or why they are unknown. */
  async #findReplicas(): Promise<readonly Replica[] | string> {
    const late = Promise.withResolvers<string>();
    const timer = setTimeout(late.resolve, TIMEOUT_MS, 'the API server did not list them in time');
    const found = await Promise.race([this.#options.replicas().catch(messageOf), late.promise]);
    clearTimeout(timer);
    return found ?? 'set kubernetes.published_service, or use a Redis cache';
  }

  /** An unready replica serves no requests, so it does not fail the purge. It must have the purge when it returns. */
  async #sendToUnready(replica: Replica, request: PurgeRequest): Promise<number | undefined> {
    const { name, address } = replica;
    if (address === undefined) return undefined;
    if (!this.#missed.has(name)) {
      const result = await this.#sendTo(replica, request, UNREADY_MS);
      if (typeof result === 'number') return result;
      if (result.isDown) return undefined;
    }
    const missed = this.#missed.get(name);
    if (missed) addMissed(missed, request);
    else void this.#repeat(name, new Set([request]));
    return undefined;
  }

  /** Ends when the replica has every purge, or is gone. */
  async #repeat(name: string, missed: Set<PurgeRequest>): Promise<void> {
    this.#missed.set(name, missed);
    while (missed.size > 0) {
      await sleep(UNREADY_MS, undefined, { ref: false });
      const replicas = await this.#findReplicas();
      if (typeof replicas === 'string') continue;
      const replica = replicas.find((one) => one.name === name);
      if (!replica) break;
      for (const request of missed) {
        const result = await this.#sendTo(replica, request, TIMEOUT_MS);
        if (typeof result === 'object' && !result.isDown) break;
        missed.delete(request);
      }
    }
    this.#missed.delete(name);
  }

  /** Returns the number of removed responses, or the problem. */
  async #sendTo(replica: Replica, request: PurgeRequest, timeoutMs: number): Promise<number | Failure> {
    const { name, address } = replica;
    const message = JSON.stringify({ sentAtMs: Date.now(), request } satisfies RelayedPurge);
    const signature = signatureOf(message, this.#options.keys()[0] ?? '').toString('hex');
    const body = new URLSearchParams({ message, signature });
    try {
      if (address === undefined) throw new Error('it has no address');
      const url = `http://${isIPv6(address) ? `[${address}]` : address}:${this.#options.portOf(replica)}${RELAY_PATH}`;
      const response = await fetch(url, {
        method: 'POST',
        body,
        redirect: 'error',
        signal: AbortSignal.timeout(timeoutMs),
      });
      if (!response.ok)
        throw new Error(`status ${response.status}: ${(await response.text()).trim().slice(0, 200)}`);
      // The gateway's own JSON.
      return ((await response.json()) as PurgeResult).objects;
    } catch (error) {
      const cause = error instanceof TypeError ? (error.cause ?? error) : error;
      const isDown = isRecord(cause) && cause['code'] === 'ECONNREFUSED';
      return { problem: `replica ${name} was not purged: ${messageOf(cause)}`, isDown };
    }
  }
}

function addMissed(missed: Set<PurgeRequest>, request: PurgeRequest): void {
  const { scope } = request;
  const ofPolicy = [...missed].filter((one) => one.scope === scope);
  if (ofPolicy.length < MAX_MISSED) {
    missed.add(request);
    return;
  }
  for (const one of ofPolicy) missed.delete(one);
  const everything = { urls: [], prefixes: [], hosts: [], tags: [], everything: true, soft: false };
  missed.add({ ...everything, ...(scope !== undefined && { scope }) });
}

function signatureOf(message: string, key: string): Buffer {
  const own = createHmac('sha256', Buffer.from(key, 'hex')).update('purge relay 1').digest();
  return createHmac('sha256', own).update(message).digest();
}
