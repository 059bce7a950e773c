/**
 * Passes the PURGE and BAN requests that one replica receives to the management ports of the others. Messages are signed with
 * the session key that the replicas share, so no token has to be configured, and none crosses the network.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { isIPv6 } from 'node:net';

import type { Replica } from '../control-plane/purges/replica-names.js';
import {
  PURGE_RELAYED,
  PURGE_TO_RELAY,
  RELAYS_PURGES,
  type ReplicaOutcome,
} from '../engine/cache/admin/purge-responder.js';
import type { MessageBus } from '../engine/runtime/threads/message-bus.js';
import type { CachePurger, PurgeRequest, PurgeResult } from '../shared/ir/purge-request.js';
import { messageOf } from '../shared/util/errors.js';
import { json, type Reply } from '../tools/management/management-server.js';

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
/** Limits replays, and allows for clocks that differ. */
const MAX_AGE_MS = 5 * 60_000;

export class PurgeRelay {
  readonly #options: PurgeRelayOptions;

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
    const { self, keys } = this.#options;
    const replicas = await this.#findReplicas();
    if (typeof replicas === 'string')
      return { replicas: 0, objects: 0, problems: [`other replicas were not purged: ${replicas}`] };
    const message = JSON.stringify({ sentAtMs: Date.now(), request } satisfies RelayedPurge);
    const form = new URLSearchParams({
      message,
      signature: signatureOf(message, keys()[0] ?? '').toString('hex'),
    });
    const results = await Promise.all(
      replicas.filter(({ name }) => name !== self).map((replica) => this.#sendTo(replica, form)),
    );
    const counts = results.filter((result) => typeof result === 'number');
    return {
      replicas: counts.length,
      objects: counts.reduce((sum, count) => sum + count, 0),
      problems: results.filter((result) => typeof result === 'string'),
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

  /** Returns the number of removed responses, or the problem. */
  async #sendTo(replica: Replica, body: URLSearchParams): Promise<number | string> {
    const { name, address } = replica;
    try {
      if (address === undefined) throw new Error('it has no address');
      const url = `http://${isIPv6(address) ? `[${address}]` : address}:${this.#options.portOf(replica)}${RELAY_PATH}`;
      const response = await fetch(url, {
        method: 'POST',
        body,
        redirect: 'error',
        signal: AbortSignal.timeout(TIMEOUT_MS),
      });
      if (!response.ok)
        throw new Error(`status ${response.status}: ${(await response.text()).trim().slice(0, 200)}`);
      // The gateway's own JSON.
      return ((await response.json()) as PurgeResult).objects;
    } catch (error) {
      return `replica ${name} was not purged: ${messageOf(error instanceof TypeError ? (error.cause ?? error) : error)}`;
    }
  }
}

function signatureOf(message: string, key: string): Buffer {
  const own = createHmac('sha256', Buffer.from(key, 'hex')).update('purge relay 1').digest();
  return createHmac('sha256', own).update(message).digest();
}
