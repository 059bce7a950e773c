import { isWithinFairShare } from '../fair-share.js';

/** The party that waits for a job. */
export interface Requester {
  readonly namespace: string;
  /** Returns false once every client that waited for the result has left. */
  readonly isWaiting: () => boolean;
}

export interface FairQueueLimits {
  /** The maximum number of queued jobs across all namespaces. */
  readonly capacity: number;
  /** Longest wait before a job starts. */
  readonly maxWaitMs: number;
  /** How many jobs run at the same time. Default: 1. */
  readonly concurrency?: number;
}

interface Job {
  readonly requester: Requester;
  readonly run: () => Promise<void>;
  readonly reject: (error: Error) => void;
  readonly timer: NodeJS.Timeout;
}

interface Lane {
  readonly jobs: Set<Job>;
  /** Run time that the namespace has had, counted from the queue's virtual time when it joined. */
  usedMs: number;
  running: number;
}

/**
 * Runs a limited number of jobs at a time and divides the run time equally between namespaces (start-time fair queueing). A namespace
 * with expensive jobs therefore gets fewer turns, and a newcomer waits only for the job in progress.
 */
export class FairQueue {
  readonly #limits: FairQueueLimits;
  readonly #now: () => number;
  readonly #lanes = new Map<string, Lane>();
  #size = 0;
  #virtualMs = 0;
  #runners = 0;

  constructor(limits: FairQueueLimits, now: () => number = () => performance.now()) {
    this.#limits = limits;
    this.#now = now;
  }

  /** Rejects if the namespace has too many jobs, if the job waits for too long, or if its clients leave first. */
  run<T>(requester: Requester, work: () => Promise<T>): Promise<T> {
    const lane = this.#lanes.get(requester.namespace) ?? {
      jobs: new Set(),
      usedMs: this.#virtualMs,
      running: 0,
    };
    if (!this.#hasRoom(lane)) this.#dropAbandoned();
    if (!this.#hasRoom(lane)) return Promise.reject(new Error('the queue is full'));
    this.#lanes.set(requester.namespace, lane);
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#drop(lane, job, 'the wait in the queue was too long');
      }, this.#limits.maxWaitMs).unref();
      const job: Job = { requester, reject, timer, run: () => work().then(resolve) };
      lane.jobs.add(job);
      this.#size++;
      if (this.#runners < (this.#limits.concurrency ?? 1)) void this.#runAll();
    });
  }

  /** Rejects the jobs that have not started. */
  clear(): void {
    for (const lane of this.#lanes.values())
      for (const job of lane.jobs) this.#drop(lane, job, 'the queue was closed');
  }

  #hasRoom({ jobs }: Lane): boolean {
    return isWithinFairShare(jobs.size + 1, this.#limits.capacity - this.#size - 1);
  }

  async #runAll(): Promise<void> {
    this.#runners++;
    for (let lane = this.#nextLane(); lane; lane = this.#nextLane()) {
      const [job] = lane.jobs;
      if (!job) continue;
      this.#remove(lane, job);
      this.#virtualMs = lane.usedMs;
      lane.running++;
      const startedAt = this.#now();
      try {
        await job.run();
      } catch (error) {
        job.reject(error instanceof Error ? error : new Error(String(error)));
      }
      lane.running--;
      lane.usedMs += this.#now() - startedAt;
    }
    if (--this.#runners === 0) this.#lanes.clear();
  }

  /** An empty lane is kept while it is ahead: otherwise a namespace could reset its account by sending one job at a time. */
  #nextLane(): Lane | undefined {
    this.#dropAbandoned();
    let next: Lane | undefined;
    for (const [namespace, lane] of this.#lanes) {
      if (lane.jobs.size === 0) {
        if (lane.running === 0 && lane.usedMs <= this.#virtualMs) this.#lanes.delete(namespace);
      } else if (!next || lane.usedMs < next.usedMs) next = lane;
    }
    return next;
  }

  #dropAbandoned(): void {
    for (const lane of this.#lanes.values())
      for (const job of lane.jobs)
        if (!job.requester.isWaiting()) this.#drop(lane, job, 'the client has left');
  }

  #drop(lane: Lane, job: Job, reason: string): void {
    this.#remove(lane, job);
    job.reject(new Error(reason));
  }

  #remove(lane: Lane, job: Job): void {
    clearTimeout(job.timer);
    if (lane.jobs.delete(job)) this.#size--;
  }
}
