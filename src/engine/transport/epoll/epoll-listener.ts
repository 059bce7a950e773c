import { isUnspecified } from '../unspecified-address.js';
import { isExhaustion, ListenError, toSystemError } from '../transport-faults.js';
import { SILENT_ACCEPT_MS, type Acceptor, type ListenOptions } from '../transport.js';
import { ReadAllowance } from './read-allowance.js';
import { EPOLLIN, type Reactor, type Watcher } from './reactor.js';
import { ADDRESS_BYTES, decodeAddress, localAddressOf, type SocketAddress } from './socket-addresses.js';
import { boundSocket } from './sockets.js';
import { SOCK_STREAM, WOULD_BLOCK, type Pinned } from './system-calls.js';

/** When descriptors run out, connections wait in the backlog and `accept` is retried after this time. */
const RETRY_MS = 50;
/** A persistent error is reported once in this interval. */
const REPORT_MS = 10_000;

/** `local` is the local address, if it is the same for all connections of the listener. */
type OnAccept = (fd: number, remote: SocketAddress, local: SocketAddress | undefined) => void;

export class EpollListener implements Acceptor, Watcher {
  serial = 0;
  readonly address: string;
  readonly port: number;
  readonly #reactor: Reactor;
  readonly #onAccept: OnAccept;
  readonly #local: SocketAddress | undefined;
  readonly #peer: Pinned<Buffer>;
  readonly #allowance = new ReadAllowance();
  #fd: number;
  #isDeferred = false;
  #reportedAt = -Infinity;

  /** Throws a {@link ListenError}. */
  constructor(reactor: Reactor, options: ListenOptions, onAccept: OnAccept) {
    const { system } = reactor;
    const fd = boundSocket(reactor, SOCK_STREAM, options, options.reusePort);
    const status = fd < 0 ? fd : system.listen(fd, options.backlog) || reactor.watch(fd, this, EPOLLIN);
    if (status !== 0) {
      reactor.close(fd);
      const { code, message } = toSystemError(status);
      throw new ListenError(code, `listen ${options.address} port ${options.port}: ${message}`);
    }
    const local = localAddressOf(system, fd) ?? options;
    this.address = local.address;
    this.port = local.port;
    this.#local = isUnspecified(local.address) ? undefined : local;
    this.#reactor = reactor;
    this.#onAccept = onAccept;
    this.#fd = fd;
    this.#peer = system.pin(Buffer.alloc(ADDRESS_BYTES));
  }

  onEvents(): void {
    const reactor = this.#reactor;
    const allowed = this.#allowance.take(reactor.round);
    for (let count = 0; count < allowed && this.#fd >= 0; count++) {
      const fd = reactor.accept(this.#fd, this.#peer);
      if (fd < 0) {
        if (fd === WOULD_BLOCK) this.#allowance.emptied(count);
        else this.#waitAfter(fd);
        return;
      }
      this.#onAccept(fd, decodeAddress(reactor.system, this.#peer.view), this.#local);
    }
  }

  deferAccept(isDeferred: boolean): void {
    if (isDeferred === this.#isDeferred) return;
    this.#isDeferred = isDeferred;
    this.#reactor.system.setOption(this.#fd, 'TCP_DEFER_ACCEPT', isDeferred ? SILENT_ACCEPT_MS / 1000 : 0);
  }

  close(): Promise<void> {
    this.#reactor.close(this.#fd);
    this.#fd = -1;
    return Promise.resolve();
  }

  #waitAfter(status: number): void {
    const { code, message } = toSystemError(status);
    // This error concerns only one connection, so the next `accept` may succeed.
    if (code === 'ECONNABORTED') return;
    if (performance.now() - this.#reportedAt > REPORT_MS) {
      this.#reportedAt = performance.now();
      const advice = isExhaustion({ code }) ? '; new connections wait until others have closed' : '';
      this.#reactor.report({ code, error: new Error(`accept on port ${this.port}: ${message}${advice}`) });
    }
    this.#reactor.rewatch(this.#fd, this, 0);
    setTimeout(() => {
      if (this.#fd >= 0) this.#reactor.rewatch(this.#fd, this, EPOLLIN);
    }, RETRY_MS).unref();
  }
}
