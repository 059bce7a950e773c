import { isDeepStrictEqual } from 'node:util';

import { BehaviorSubject } from 'rxjs';

import type { CertificateProblem, CertificateState, HttpPorts } from './describe-problem.js';
import { describeProblem } from './describe-problem.js';
import type { IssuedCertificate } from './issued-certificate.js';
import { type CertificateServices, ManagedCertificate } from './managed-certificate.js';

/** Due times are compared with the wall clock at this interval, which also covers a machine that was suspended. */
const TICK_MS = 1_000;
/** Other processes that share the storage may get the CA's request. They read the challenges at each tick. */
const CHALLENGE_DELAY_MS = 2 * TICK_MS;
const MAX_RUNNING = 4;

export interface ManagerParts extends Omit<CertificateServices, 'withChallenge' | 'serve' | 'onFailure'> {
  /** Receives the responses to all open challenges, by token. */
  readonly onChallenges: (challenges: ReadonlyMap<string, string>) => void;
}

/** Keeps a certificate for each hostname that a listener asks for. It does nothing while there is no such hostname. */
export class CertificateManager {
  readonly #certificates$ = new BehaviorSubject<ReadonlyMap<string, IssuedCertificate>>(new Map());
  /** State: the certificates to serve, by hostname. */
  readonly certificates$ = this.#certificates$.asObservable();
  readonly #parts: ManagerParts;
  readonly #services: CertificateServices;
  /** A hostname that is removed stays here, so that adding it again does not reset its backoff. */
  readonly #managed = new Map<string, ManagedCertificate>();
  readonly #running = new Map<ManagedCertificate, Promise<void>>();
  readonly #ownChallenges = new Map<string, string>();
  #storedChallenges: ReadonlyMap<string, string> = new Map();
  #challenges: ReadonlyMap<string, string> = new Map();
  #wanted: readonly ManagedCertificate[] = [];
  #ports: HttpPorts = { open: [], problems: [] };
  #ticking: Promise<void> | undefined;

  constructor(parts: ManagerParts) {
    this.#parts = parts;
    this.#services = {
      ...parts,
      withChallenge: (token, response, validate) => this.#withChallenge(token, response, validate),
      serve: (hostname, certificate) => {
        this.#serve(hostname, certificate);
      },
      onFailure: (hostname) => {
        this.#logProblem(hostname);
      },
    };
  }

  /** Call it before the first pass, so that a restart serves the stored certificates from the first connection on. */
  async load(): Promise<void> {
    const { store, clock } = this.#parts;
    this.#certificates$.next(await store.readAll(clock.now()));
  }

  /** Sets what the served configuration asks for. */
  update(hostnames: ReadonlySet<string>, ports: HttpPorts): void {
    const wasBlocked = this.#wanted.length > 0 && this.#ports.open.length === 0;
    this.#ports = ports;
    this.#wanted = [...hostnames].map((hostname) => {
      const managed = this.#managed.get(hostname) ?? new ManagedCertificate(hostname, this.#services);
      this.#managed.set(hostname, managed);
      return managed;
    });
    if (ports.open.length === 0 && !wasBlocked) for (const hostname of hostnames) this.#logProblem(hostname);
    if (hostnames.size > 0) this.#ticking ??= this.#tick();
  }

  states(): readonly (CertificateState & { readonly problem: CertificateProblem | undefined })[] {
    const now = this.#parts.clock.now();
    return this.#wanted.map(({ hostname, renewAt, failure }) => {
      const state = {
        hostname,
        renewAt,
        failure,
        notAfter: this.#certificates$.value.get(hostname)?.notAfter,
      };
      return { ...state, problem: describeProblem(state, this.#ports, now) };
    });
  }

  /** After the signal is aborted, resolves when all locks are released. */
  async stopped(): Promise<void> {
    await this.#ticking;
    await Promise.all(this.#running.values());
  }

  #serve(hostname: string, certificate: IssuedCertificate): void {
    const all = this.#certificates$.value;
    const served = all.get(hostname);
    const now = this.#parts.clock.now();
    // A valid certificate of an earlier CA is better than an expired one of this CA.
    if (
      served &&
      (served.chain === certificate.chain || (served.notAfter > now && certificate.notAfter <= now))
    )
      return;
    this.#certificates$.next(new Map(all).set(hostname, certificate));
  }

  async #tick(): Promise<void> {
    const { store, clock, signal } = this.#parts;
    while (!signal.aborted) {
      this.#storedChallenges = this.#wanted.length > 0 ? await store.readChallenges() : new Map();
      this.#publishChallenges();
      this.#startDue();
      await clock.sleep(TICK_MS, signal);
    }
  }

  /** The longest overdue goes first, so that hostnames that fail slowly do not starve the others. */
  #startDue(): void {
    const canOrder = this.#ports.open.length > 0;
    const now = this.#parts.clock.now();
    const due = this.#wanted
      .map((managed) => ({ managed, at: managed.dueAt(canOrder) }))
      .filter(({ managed, at }) => at <= now && !this.#running.has(managed))
      .sort((a, b) => a.at - b.at);
    for (const { managed } of due.slice(0, MAX_RUNNING - this.#running.size))
      this.#running.set(
        managed,
        managed.run(canOrder).finally(() => this.#running.delete(managed)),
      );
  }

  async #withChallenge(token: string, response: string, validate: () => Promise<void>): Promise<void> {
    const { store, clock, signal } = this.#parts;
    await store.writeChallenge(token, response);
    try {
      this.#ownChallenges.set(token, response);
      this.#publishChallenges();
      await clock.sleep(CHALLENGE_DELAY_MS, signal);
      await validate();
    } finally {
      this.#ownChallenges.delete(token);
      await store.removeChallenge(token);
    }
  }

  #publishChallenges(): void {
    const challenges = new Map([...this.#storedChallenges, ...this.#ownChallenges]);
    if (isDeepStrictEqual(challenges, this.#challenges)) return;
    this.#challenges = challenges;
    this.#parts.onChallenges(challenges);
  }

  #logProblem(hostname: string): void {
    const problem = this.states().find((state) => state.hostname === hostname)?.problem;
    if (!problem) return;
    const fields = { hostname, problem: problem.cause.replace('\n', '. '), fix: problem.fix };
    this.#parts.logger.warn(fields, 'cannot obtain certificate');
  }
}
