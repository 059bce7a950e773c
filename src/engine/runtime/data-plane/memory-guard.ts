import { memoryBudget } from '../../../shared/util/memory-budget.js';
import type { ContainerMemory } from '../../../shared/util/process/container-memory.js';

/** With less than this share of the limit left, the namespaces with the most transfers are refused, and then all. */
const AVAILABLE_SHARE = { largest: 1 / 8, all: 1 / 16 };
/** Sockets that hold less than this share of the limit are not the cause, however little is left. */
const MIN_SOCKET_SHARE = 1 / 32;
/** A namespace is among the largest with a quarter of the connections in use, but not with only a few. */
const LARGEST = { share: 1 / 4, connections: 16 };
/** New downloads are assumed to take at most 2 GiB a second, so a check may wait longer while much is left. */
const BYTES_PER_MS = 2 * 1024 * 1024;
const CHECK_MS = { min: 100, max: 1_000 };

export type NamespaceTest = (namespace: string) => boolean;

export interface MemoryGuardOptions {
  readonly read: () => ContainerMemory | undefined;
  /** The connections of the requests and relays in progress. */
  readonly heldByNamespace: () => ReadonlyMap<string, number>;
  /** New requests and relays of the matching namespaces are refused from now on. */
  readonly refuse: (isRefused: NamespaceTest | undefined) => void;
}

/**
 * Refuses new work before the buffers of sockets get the container killed. Transfers in progress are never ended. A
 * container that is merely full of cached data refuses nothing, because that would free nothing.
 */
export class MemoryGuard {
  readonly #options: MemoryGuardOptions;
  #timer: NodeJS.Timeout | undefined;
  #wasRefusing = false;

  constructor(options: MemoryGuardOptions) {
    this.#options = options;
    if (options.read()) this.#checkAfter(CHECK_MS.min);
  }

  close(): void {
    clearTimeout(this.#timer);
    memoryBudget.mayExceedLimit = true;
  }

  #checkAfter(ms: number): void {
    this.#timer = setTimeout(this.#check, Math.min(Math.max(ms, CHECK_MS.min), CHECK_MS.max)).unref();
  }

  readonly #check = (): void => {
    const memory = this.#options.read();
    memoryBudget.mayExceedLimit =
      !memory || memory.availableBytes >= memory.limitBytes * AVAILABLE_SHARE.largest;
    const isRefused = memory && this.#refusedAt(memory);
    if (isRefused || this.#wasRefusing) this.#options.refuse(isRefused);
    this.#wasRefusing = isRefused !== undefined;
    this.#checkAfter((memory?.availableBytes ?? Infinity) / BYTES_PER_MS);
  };

  #refusedAt({ limitBytes, availableBytes, socketBytes }: ContainerMemory): NamespaceTest | undefined {
    if (socketBytes < limitBytes * MIN_SOCKET_SHARE) return undefined;
    if (availableBytes >= Math.min(limitBytes * AVAILABLE_SHARE.largest, socketBytes)) return undefined;
    if (availableBytes < limitBytes * AVAILABLE_SHARE.all) return () => true;
    const held = this.#options.heldByNamespace();
    const total = [...held.values()].reduce((sum, count) => sum + count, 0);
    const least = Math.max(total * LARGEST.share, LARGEST.connections);
    return (namespace) => (held.get(namespace) ?? 0) >= least;
  }
}
