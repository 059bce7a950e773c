import { NEVER, of, startWith, type Observable } from 'rxjs';

/** One leadership term of this process. Writers check before each write that the term is still current. */
export interface LeadershipTerm {
  /** Increases with every term of any process. */
  readonly number: number;
  /** Aborted when the term ends, which aborts the requests in flight. */
  readonly signal: AbortSignal;
  /** False from the renew deadline on, also when this process was stopped for a while and no timer has fired yet. */
  isCurrent(): boolean;
}

export type Leadership =
  { readonly leading: false } | { readonly leading: true; readonly term: LeadershipTerm };

export const NOT_LEADING: Leadership = { leading: false };

/** Decides which replica writes. */
export interface LeaderElection {
  /** State: emits the current value first. */
  readonly leadership$: Observable<Leadership>;
  start(): void;
  /** Ends the term, then releases the Lease so that a successor need not wait. Never rejects. */
  stop(): Promise<void>;
}

/** Without an election (`leader_election.enabled: false`) every replica writes until it stops. */
export function withoutElection(): LeaderElection {
  const abort = new AbortController();
  const { signal } = abort;
  const term: LeadershipTerm = { number: 1, signal, isCurrent: () => !signal.aborted };
  return {
    leadership$: NEVER.pipe(startWith<Leadership>({ leading: true, term })),
    start: () => undefined,
    stop: () => {
      abort.abort();
      return Promise.resolve();
    },
  };
}

/** For `read_only`: this replica never leads, so it never writes. */
export function neverLeading(): LeaderElection {
  return { leadership$: of(NOT_LEADING), start: () => undefined, stop: () => Promise.resolve() };
}
