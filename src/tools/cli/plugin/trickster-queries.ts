import { setTimeout } from 'node:timers/promises';

import type { TricksterQuery } from '../../../control-plane/apis/infra/trickster-query.js';
import { textAt, valueAt } from '../../../control-plane/kube/client/json.js';
import { type ReplicaResponse, responsesIn } from '../../../control-plane/queries/query-status.js';
import { messageOf, OperatorError } from '../../../shared/util/errors.js';
import type { Kubectl } from './kubectl.js';
import type { Failure } from './replica-responses.js';

const API_VERSION = 'trickstercache.org/v1alpha1';
const REWATCH_MS = 1_000;

export interface QueryTimes {
  /** For the first response. */
  readonly firstMs: number;
  /** After it, for the replicas that it names. */
  readonly peersMs: number;
  /** After it, if it names none. */
  readonly unknownMs: number;
}

const TIMES: QueryTimes = { firstMs: 30_000, peersMs: 10_000, unknownMs: 3_000 };

type QueryKubectl = Pick<Kubectl, 'json' | 'lines' | 'detach'>;

/** Creates TricksterQueries in one namespace, with the user's own permissions. */
export class TricksterQueries {
  readonly #kubectl: QueryKubectl;
  readonly #scope: { readonly namespace: string; readonly pod?: string | undefined };
  readonly #times: QueryTimes;
  readonly #open = new Set<OpenQuery>();

  constructor(
    kubectl: QueryKubectl,
    scope: { readonly namespace: string; readonly pod?: string | undefined },
    times = TIMES,
  ) {
    this.#kubectl = kubectl;
    this.#scope = scope;
    this.#times = times;
  }

  /** Resolves when the replicas have responded once. Rejects with ERR_ENVIRONMENT if none does. Close the result. */
  async open(spec: Omit<TricksterQuery['spec'], 'pod'>): Promise<OpenQuery> {
    const { namespace, pod } = this.#scope;
    const metadata = { generateName: 'kubectl-', namespace };
    const manifest = { apiVersion: API_VERSION, kind: 'TricksterQuery', metadata, spec: { ...spec, pod } };
    // Validation by kubectl would download the cluster's OpenAPI document first.
    const created = await this.#kubectl
      .json(['create', '--validate=false'], JSON.stringify(manifest))
      .catch((error: unknown) => {
        throw new OperatorError('ERR_ENVIRONMENT', `${messageOf(error)}${hintFor(error, namespace)}`, {
          cause: error,
        });
      });
    const name = textAt(created, 'metadata', 'name') ?? '';
    const query = new OpenQuery(
      this.#kubectl,
      `/apis/${API_VERSION}/namespaces/${namespace}/tricksterqueries`,
      name,
    );
    this.#open.add(query);
    await this.#awaitReplicas(query);
    if (query.responses.length > 0) return query;
    query.close();
    throw new OperatorError(
      'ERR_ENVIRONMENT',
      query.problem ??
        `No replica has responded to TricksterQuery ${namespace}/${name}. Check that the gateway watches this namespace and has the roles of this release, and that "kubectl get tricksterqueries -n ${namespace}" lists at most 10.`,
    );
  }

  /** Deletes the queries that are still open. It also works while the process exits. */
  readonly close = (): void => {
    for (const query of this.#open) query.close();
  };

  async #awaitReplicas(query: OpenQuery): Promise<void> {
    const { firstMs, peersMs, unknownMs } = this.#times;
    await query.until(() => query.responses.length > 0, firstMs);
    if (query.responses.length === 0) return;
    const isKnown = query.responses.every(({ peers }) => peers.length > 0);
    await query.until(() => isKnown && query.missing.length === 0, isKnown ? peersMs : unknownMs);
  }
}

/** kubectl reports its errors only as text. */
function hintFor(error: unknown, namespace: string): string {
  // The second text appears while kubectl's discovery cache still has the kind.
  if (
    ['no matches for kind', 'could not find the requested resource'].some((text) =>
      messageOf(error).includes(text),
    )
  )
    return '\nAsk an operator to apply the CRDs and roles of this release.';
  return messageOf(error).includes('cannot create resource')
    ? `\nYou need the role edit, admin or trickster-gateway-edit in namespace ${namespace}.`
    : '';
}

/** Watches one TricksterQuery until it is closed or deleted. */
export class OpenQuery {
  /** The latest of each replica. */
  responses: readonly ReplicaResponse[] = [];
  /** Why the watch has failed. */
  problem: string | undefined;
  readonly #kubectl: QueryKubectl;
  readonly #path: string;
  readonly #ended = new AbortController();
  readonly #waiting = new Set<() => void>();
  #isClosed = false;

  constructor(kubectl: QueryKubectl, collection: string, name: string) {
    this.#kubectl = kubectl;
    this.#path = `${collection}/${name}`;
    void this.#watch(`${collection}?watch=true&fieldSelector=metadata.name%3D${name}`)
      .catch((error: unknown) => (this.problem = messageOf(error)))
      .finally(() => {
        this.#ended.abort();
        this.#notify();
      });
  }

  /** The replicas that should have responded. */
  get missing(): readonly Failure[] {
    const names = new Set(this.responses.map(({ name }) => name));
    const expected = new Set(this.responses.flatMap(({ peers }) => peers));
    return [...expected]
      .filter((name) => !names.has(name))
      .map((name) => ({ name, error: 'it has not responded' }));
  }

  /** Calls `isDone` now and after each change. Resolves when it returns true, the time is over, or the query has ended. */
  async until(isDone: () => boolean, timeoutMs: number): Promise<void> {
    const done = new AbortController();
    const check = (): void => {
      if (isDone() || this.#ended.signal.aborted) done.abort();
    };
    this.#waiting.add(check);
    check();
    await setTimeout(timeoutMs, undefined, { signal: done.signal }).catch(() => undefined);
    this.#waiting.delete(check);
  }

  /** The gateway deletes the query when it expires, so a failure here does no harm. */
  close(): void {
    if (!this.#isClosed) this.#kubectl.detach(['delete', `--raw=${this.#path}`]);
    this.#isClosed = true;
    this.#ended.abort();
    this.#notify();
  }

  async #watch(path: string): Promise<void> {
    const { signal } = this.#ended;
    for (;;) {
      let exists = false;
      for await (const line of this.#kubectl.lines(['get', `--raw=${path}`], signal)) {
        const event: unknown = JSON.parse(line);
        if (textAt(event, 'type') === 'DELETED') return;
        exists = true;
        if (textAt(event, 'type') === 'ERROR') break;
        this.responses = responsesIn(valueAt(event, 'object'));
        this.#notify();
      }
      // A watch begins with the object as it is, so one that has no event found none.
      if (!exists) return;
      await setTimeout(REWATCH_MS, undefined, { signal });
    }
  }

  #notify(): void {
    for (const check of this.#waiting) check();
  }
}
