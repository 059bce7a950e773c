/** The order of preference among the endpoints of an upstream, whatever the balancing algorithm. */
import type { UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import { isIdempotent } from '../../pipeline/exchange/attempts/retry-rules.js';
import type { BalancingSubject, Reachable } from '../../pipeline/exchange/contracts/upstream.js';
import { isSameEndpoint } from '../../pipeline/exchange/attempts/endpoint-names.js';
import type { Exclusion, Picker } from './endpoint-picker.js';

/** An endpoint with more requests than this since its last response takes none over from a silent endpoint. */
const MAX_BACKLOG = 4;

/** The endpoints that may receive requests. Undefined stands for none. */
export interface Pickers<M> {
  readonly near: Picker<M> | undefined;
  /** Endpoints in other zones, while there are nearer ones. */
  readonly far: Picker<M> | undefined;
}

/** Returns undefined only if there is no endpoint. `tried` lists the failed attempts of the request, in order. */
export function chooseEndpoint<M extends Reachable>(
  pickers: Pickers<M>,
  tried: readonly UpstreamEndpoint[] | undefined,
  subject: BalancingSubject | undefined,
): M | undefined {
  const member = tried
    ? chooseAgain(pickers, tried, subject)
    : (nearest(pickers, isAvoided, subject) ?? nearest(pickers, never, subject));
  if (!member || !subject || 'address' in subject || isIdempotent(subject.request.method)) return member;
  return isRisky(member) ? (saferThan(member, pickers, tried ?? [], subject) ?? member) : member;
}

/** A request that cannot be repeated would be lost at `member`, so other requests find out whether it works. */
function saferThan<M extends Reachable>(
  member: M,
  pickers: Pickers<M>,
  tried: readonly UpstreamEndpoint[],
  subject: BalancingSubject,
): M | undefined {
  // Silence may be a long poll, which is no reason to leave the zone or the endpoint of a hash key.
  const { near } = pickers;
  // Nor is it a reason to pile a burst on an endpoint that has not responded to several requests itself.
  const maxBacklog = isSuspect(member) ? Infinity : Math.min(backlogOf(member), MAX_BACKLOG);
  const responsive = near?.isKeyed
    ? undefined
    : near?.pick(
        (one) =>
          isAmong(tried, one) ||
          isRisky(one) ||
          one.reachability?.isFailing === true ||
          backlogOf(one) > maxBacklog,
        subject,
      );
  if (responsive || !isSuspect(member)) return responsive;
  return nearest(pickers, (one) => isAmong(tried, one) || isSuspect(one), subject);
}

function nearest<M>(
  { near, far }: Pickers<M>,
  isExcluded: Exclusion<M>,
  subject: BalancingSubject | undefined,
): M | undefined {
  return near?.pick(isExcluded, subject) ?? far?.pick(isExcluded, subject);
}

function chooseAgain<M extends Reachable>(
  { near, far }: Pickers<M>,
  tried: readonly UpstreamEndpoint[],
  subject: BalancingSubject | undefined,
): M | undefined {
  // The cause of a failure may affect a whole zone, so the attempts alternate between near and far endpoints.
  const [first, second] = tried.length % 2 === 1 ? [far, near] : [near, far];
  for (const isExcluded of exclusionsAfter(tried)) {
    const member = first?.pick(isExcluded, subject) ?? second?.pick(isExcluded, subject);
    if (member) return member;
  }
  return undefined;
}

/** From the strictest to none. A request has few attempts, so it spends at most its first on a trial. */
function exclusionsAfter(tried: readonly UpstreamEndpoint[]): readonly Exclusion<Reachable>[] {
  const last = tried.slice(-1);
  return [
    (member) => isAmong(tried, member) || isSuspect(member) || member.reachability?.hasFailed === true,
    (member) => isAmong(tried, member) || isAvoided(member),
    (member) => isAmong(tried, member),
    (member) => isAmong(last, member) || isAvoided(member),
    isAvoided,
    (member) => isAmong(last, member),
    never,
  ];
}

function isAmong(list: readonly UpstreamEndpoint[], { endpoint }: Reachable): boolean {
  return list.some((one) => isSameEndpoint(one, endpoint));
}

function isAvoided({ reachability }: Reachable): boolean {
  return reachability?.isAvoided === true;
}

function isSuspect(member: Reachable): boolean {
  return isAvoided(member) || member.reachability?.isDoubted === true;
}

function isRisky(member: Reachable): boolean {
  return isSuspect(member) || member.reachability?.isSilent === true;
}

function backlogOf({ reachability }: Reachable): number {
  return reachability?.backlog ?? 0;
}

function never(): boolean {
  return false;
}
