/** The order of preference among the endpoints of an upstream, whatever the balancing algorithm. */
import type { UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import { hashText } from '../../../shared/util/hash.js';
import { isIdempotent } from '../../pipeline/exchange/attempts/retry-rules.js';
import {
  type BalancingSubject,
  type SlotUsage,
  QUERY_HASH,
} from '../../pipeline/exchange/backend/upstream.js';
import { addressOf, isSameEndpoint } from '../../pipeline/exchange/attempts/endpoint-names.js';
import type { EndpointHealth, Reachable } from '../../pipeline/exchange/attempts/reachability.js';
import type { ResponseTap } from '../../pipeline/exchange/exchange.js';
import type { Picker } from './endpoint-picker.js';
import { highestOnes } from './rendezvous.js';

/** An endpoint with more requests than this since its last response takes none over from a silent endpoint. */
const MAX_BACKLOG = 4;

/** The endpoints that may receive requests. Undefined stands for none. */
export interface Pickers<M> {
  readonly near: Picker<M> | undefined;
  /** Endpoints in other zones, while there are nearer ones. */
  readonly far: Picker<M> | undefined;
  readonly nearCount?: number;
}

/** The reasons against an endpoint. Each outweighs all those below it together. */
const TRIED = 32;
const AVOIDED = 16;
const TRIED_LAST = 8;
const SUSPECT = 4;
const STALLED = 2;
const RECOVERING = 1;

interface Demand {
  /** The failed attempts of the request, in order. */
  readonly tried: readonly UpstreamEndpoint[];
  /** The request cannot be repeated, so other requests must find out whether an endpoint works. */
  readonly isSentOnce: boolean;
  readonly slots: SlotUsage | undefined;
  /** The number of endpoints that share the slots. */
  readonly among: number;
}

/** 0 is best. A request has few attempts, so it spends at most its first on a trial. */
function rankOf({ endpoint, reachability }: Reachable, { tried, isSentOnce, slots, among }: Demand): number {
  const position = tried.findLastIndex((one) => isSameEndpoint(one, endpoint));
  const rank =
    (position < 0 ? 0 : TRIED + (position === tried.length - 1 ? TRIED_LAST : 0)) +
    (slots?.isStalled(endpoint, among) ? STALLED : 0);
  return rank + (reachability ? rankOfState(reachability.state, tried.length > 0, isSentOnce) : 0);
}

function rankOfState(state: EndpointHealth, isRetry: boolean, isSentOnce: boolean): number {
  if (state === 'avoided') return AVOIDED;
  if (state === 'suspect') return isRetry || isSentOnce ? SUSPECT : 0;
  return state === 'recovering' && isRetry ? RECOVERING : 0;
}

/**
 * The pickers for an upstream without a configured algorithm. Replicas of a database have slightly different samples, so a
 * range query stays on one endpoint. Otherwise its graph would be joined from all of them.
 */
export function defaultPickers<M extends Reachable>(
  rotations: Pickers<M>,
  subject: (BalancingSubject & { readonly tap?: Pick<ResponseTap, 'isRepeat'> | undefined }) | undefined,
): Pickers<M> {
  if (!subject || !('request' in subject)) return rotations;
  const queryHash = QUERY_HASH.get(subject);
  if (queryHash === undefined) return rotations;
  const { tap } = subject;
  const keyed = (picker: Picker<M> | undefined): Picker<M> | undefined =>
    picker && byHash(picker, queryHash, tap?.isRepeat === true);
  return { ...rotations, near: keyed(rotations.near), far: keyed(rotations.far) };
}

function byHash<M extends Reachable>(
  { members = [] }: Picker<M>,
  hash: number,
  isRepeat: boolean,
): Picker<M> {
  const hashed = members.map((member) => ({ member, hash: hashText(addressOf(member.endpoint)) }));
  const ranked = highestOnes(hashed, hash, Infinity).map(({ member }) => member);
  if (isRepeat) ranked.reverse();
  ranked.sort((a, b) => Number(isFrozen(a)) - Number(isFrozen(b)));
  return { isKeyed: true, pick: (isExcluded) => ranked.find((member) => !isExcluded(member)) };
}

/** The balancing algorithm picks among the endpoints of the best rank. Returns undefined only if there is no endpoint. */
export function chooseEndpoint<M extends Reachable>(
  pickers: Pickers<M>,
  tried: readonly UpstreamEndpoint[] | undefined,
  subject: BalancingSubject | undefined,
  slots?: SlotUsage,
): M | undefined {
  const isSentOnce = cannotBeRepeated(subject);
  // Most requests end here, with an endpoint of rank 0 and without an allocation.
  const first = tried || slots ? undefined : pickers.near?.pick(isAvoided, subject);
  if (first && (!isSentOnce || isResponsive(first))) return first;
  const demand = { tried: tried ?? [], isSentOnce, ...sharingOf(pickers, slots) };
  const best = first && rankOf(first, demand) === 0 ? first : pickBest(pickers, demand, subject);
  return best && insteadOfSilent(best, pickers, demand, subject);
}

function cannotBeRepeated(subject: BalancingSubject | undefined): boolean {
  return subject !== undefined && 'request' in subject && !isIdempotent(subject.request.method);
}

/** A request with a hash key belongs to its endpoint, and waits for it in the queue. */
function sharingOf<M>(
  { near, nearCount = 1 }: Pickers<M>,
  slots?: SlotUsage,
): Pick<Demand, 'slots' | 'among'> {
  return { slots: near?.isKeyed ? undefined : slots, among: nearCount };
}

function pickBest<M extends Reachable>(
  { near, far }: Pickers<M>,
  demand: Demand,
  subject: BalancingSubject | undefined,
): M | undefined {
  // The cause of a failure may affect a whole zone, so the attempts alternate between near and far endpoints.
  const [first, second] = demand.tried.length % 2 === 1 ? [far, near] : [near, far];
  for (let allowed = 0; allowed < Infinity;) {
    let next = Infinity;
    const isWorse = (member: M): boolean => {
      const rank = rankOf(member, demand);
      if (rank > allowed) next = Math.min(next, rank);
      return rank > allowed;
    };
    const member = first?.pick(isWorse, subject) ?? second?.pick(isWorse, subject);
    if (member) return member;
    allowed = next;
  }
  return undefined;
}

/**
 * Silence has no rank, because it may be a long poll. It is no reason to leave the zone or the endpoint of a hash key, or to
 * pile a burst on an endpoint that has not responded to several requests itself.
 */
function insteadOfSilent<M extends Reachable>(
  member: M,
  { near }: Pickers<M>,
  demand: Demand,
  subject: BalancingSubject | undefined,
): M {
  if (!demand.isSentOnce || member.reachability?.state !== 'silent' || near?.isKeyed) return member;
  const maxBacklog = Math.min(member.reachability.backlog, MAX_BACKLOG);
  const isNoBetter = (one: M): boolean =>
    rankOf(one, demand) > 0 || !isResponsive(one) || one.reachability?.mayTakeOver(maxBacklog) === false;
  return near?.pick(isNoBetter, subject) ?? member;
}

function isFrozen({ reachability }: Reachable): boolean {
  return reachability?.isFrozen === true;
}

function isAvoided({ reachability }: Reachable): boolean {
  return reachability?.isAvoided === true;
}

function isResponsive({ reachability }: Reachable): boolean {
  const state = reachability?.state ?? 'healthy';
  return state === 'healthy' || state === 'recovering';
}
