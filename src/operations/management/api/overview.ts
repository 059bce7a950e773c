/** The JSON of `/trickster/overview`. The files of this folder are shared with the dashboard and import nothing from Node. */
import { percentText } from './format.js';
import type { TrafficSample } from './traffic.js';
import type { ProblemRecord } from '../../../shared/causes/problem-message.js';

export interface Overview {
  /** `replica`: one pod of a cluster. `replicas`: all pods, merged by the kubectl plugin. */
  readonly scope: 'standalone' | 'replica' | 'replicas';
  readonly replicas: readonly ReplicaInfo[];
  /** Changes whenever the list of routes may have changed. */
  readonly revision: string;
  /** The time of the gateway's clock, which the samples use too. */
  readonly atMs?: number;
  /** A firewall is configured. */
  readonly hasFirewall?: boolean;
  /** Errors first, at most {@link MAX_PROBLEMS}. */
  readonly problems: readonly Problem[];
  readonly problemCount: number;
  /** Oldest first. */
  readonly samples: readonly TrafficSample[];
}

export const MAX_PROBLEMS = 500;
/** Several times faster than `toLocaleString`, which matters when thousands of routes fail. */
const COUNT = new Intl.NumberFormat('en');

export interface ReplicaInfo {
  readonly name: string;
  readonly version?: string;
  readonly isLeader?: boolean;
  /** When its counts and its history begin. */
  readonly startedAtMs?: number;
  /** It has no configuration yet. */
  readonly isStarting?: true;
  /** Why the replica's data is missing. */
  readonly error?: string;
}

export interface Problem extends Partial<Pick<ProblemRecord, 'id' | 'field' | 'effect'>> {
  readonly severity: 'error' | 'warning';
  /** An object id (see `labelOf`), or a phrase such as `Configuration file`. */
  readonly subject: string;
  readonly cause: string;
  readonly fix: string;
  /** When it was last seen, for a problem that only requests reveal. */
  readonly atMs?: number;
  /** For a high share of server errors: the counts of the last minute. */
  readonly responses?: ResponseShare;
  /** Ids of the routes that send requests to a failing backend, or that a failing Gateway does not serve. */
  readonly routes?: readonly string[];
  /** The object's status reports it as a condition, too. */
  readonly isCondition?: boolean;
  /** The condition that reports it. */
  readonly condition?: {
    readonly type: string;
    readonly reason: string;
    readonly listener?: string | undefined;
  };
  /** Set if only these replicas report the problem. */
  readonly replicas?: readonly string[];
}

export interface ResponseShare {
  /** Responses with 5xx or that were broken off, and gRPC calls with an equivalent status. */
  readonly errors: number;
  readonly requests: number;
}

export function errorShareText({ errors, requests }: ResponseShare): string {
  const counts = `${COUNT.format(errors)} of ${COUNT.format(requests)}`;
  return `${percentText(errors / requests)} of requests got a server error in the last minute (${counts}).`;
}

/** Whether a problem counts against an object: as its own, or because it affects that route. */
export function concerns({ subject, routes }: Problem, id: string): boolean {
  return subject === id || routes?.includes(id) === true;
}

export function bySeverity(a: Problem, b: Problem): number {
  return Number(a.severity === 'warning') - Number(b.severity === 'warning');
}
