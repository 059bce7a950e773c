/** Describes where a rule sends its requests. The engine's `BackendFailover` chooses, from what the workers have reported. */
import { BackendFailover } from '../../engine/backends/upstream/backend-failover.js';
import { isSafe } from '../../engine/pipeline/exchange/attempts/retry-rules.js';
import { hasDefaultBackend, type HttpRule, type WeightedBackend } from '../../shared/ir/http.js';
import type { Upstream } from '../../shared/ir/upstream.js';
import { defined, sum } from '../../shared/util/collections/collections.js';
import { labelOf } from '../management/api/format.js';
import type { RuleView } from '../management/api/routes.js';
import type { EndpointStates } from './endpoint-states.js';
import { backendId } from './object-ids.js';

/** A rule, or a TCP, TLS or UDP route. */
export type Backends = Pick<HttpRule, 'backends' | 'failover' | 'matchesDecodedPath'>;

interface Distribution extends Pick<RuleView, 'failover' | 'failoverAtMs'> {
  /** The current share of each backend, from 0 to 1. */
  readonly shares: readonly number[];
  /** Set with `failover`: the backends whose requests go elsewhere. */
  readonly replaced?: readonly WeightedBackend[];
}

interface Situation {
  readonly rule: Backends;
  readonly upstreams: ReadonlyMap<string, Upstream>;
  readonly states: EndpointStates;
}

/** The backends that share the requests of each backend with weight. */
type Destinations = ReadonlyMap<WeightedBackend, readonly WeightedBackend[]>;

/** Where the requests of a rule go at present. Without `method`, the shares are those of reads. */
export function distributionOf(situation: Situation, method?: string): Distribution {
  const { rule, upstreams, states } = situation;
  const isWrite = method !== undefined && !isSafe(method);
  const current = destinationsOf(situation, isWrite);
  const shares = sharesOf(rule, current);
  if (!rule.failover) return { shares };
  if (replacedIn(current).length > 0)
    return {
      shares,
      replaced: replacedIn(current),
      failover: `Failing over ${movesText(current)}.${method ? '' : writesText(situation, current)}`,
    };
  const former = destinationsOf({ rule, upstreams, states: states.asLastKnown() }, isWrite);
  const replaced = replacedIn(former);
  if (replaced.length === 0) return { shares };
  const times = replaced.flatMap(({ upstream = '' }) => {
    const known = upstreams.get(upstream);
    return known ? states.of(known).flatMap(({ failure }) => failure?.atMs ?? []) : [];
  });
  return {
    shares,
    replaced,
    failover: `Failed over ${movesText(former)}. The next request tries ${namesOf(replaced)} again.`,
    ...defined({ failoverAtMs: times.toSorted((a, b) => b - a)[0] }),
  };
}

/** The backends that serve reads or writes, if the failures that are known still last. */
export function servingBackendsOf({ rule, upstreams, states }: Situation): readonly WeightedBackend[] {
  const lastKnown = { rule, upstreams, states: rule.failover ? states.asLastKnown() : states };
  return [false, true].flatMap((isWrite) => [...destinationsOf(lastKnown, isWrite).values()].flat());
}

function destinationsOf({ rule, upstreams, states }: Situation, isWrite: boolean): Destinations {
  const { backends, failover } = rule;
  const weighted = backends.filter(({ weight }) => weight > 0);
  if (!failover) return new Map(weighted.map((own) => [own, [own]]));
  const targets = new Map(
    backends.map((backend) => {
      const upstream = backend.refusal ? undefined : upstreams.get(backend.upstream ?? '');
      return [backend, upstream && states.targetOf(upstream)];
    }),
  );
  const order = new BackendFailover(
    backends,
    { ...failover, isOnlyForEmpty: hasDefaultBackend(rule) },
    backends.map(({ upstream }) => upstream),
    (backend) => targets.get(backend),
  );
  const chosenBy = (choice: 'choose' | 'lastResort', own: WeightedBackend): WeightedBackend[] | undefined => {
    const next = (failed: readonly WeightedBackend[]) =>
      order[choice](own, { key: undefined, isWrite, failed });
    const first = next([]);
    if (!first || first === own || first.weight === 0) return first && [first];
    // Other backends with weight take turns, so the choice is repeated without those that it has named.
    const all = [first];
    for (let other = next(all); other && other.weight > 0; other = next(all)) all.push(other);
    return all;
  };
  return new Map(
    weighted.map((own) => [own, chosenBy('choose', own) ?? chosenBy('lastResort', own) ?? [own]]),
  );
}

function sharesOf({ backends }: Backends, destinations: Destinations): readonly number[] {
  const total = weightOf(backends) || 1;
  const partOf = (backend: WeightedBackend, among: readonly WeightedBackend[]): number => {
    if (!among.includes(backend)) return 0;
    return among.length === 1 ? 1 : backend.weight / weightOf(among);
  };
  return backends.map(
    (backend) => sum([...destinations].map(([own, among]) => own.weight * partOf(backend, among))) / total,
  );
}

function replacedIn(destinations: Destinations): readonly WeightedBackend[] {
  return [...destinations].flatMap(([own, among]) => (among.includes(own) ? [] : own));
}

function movesText(destinations: Destinations): string {
  const replaced = replacedIn(destinations);
  const serving = new Set(replaced.flatMap((own) => destinations.get(own) ?? []));
  return `from ${namesOf(replaced)} to ${namesOf([...serving])}`;
}

function writesText(situation: Situation, ofReads: Destinations): string {
  const replaced = replacedIn(destinationsOf(situation, true));
  const kept = replacedIn(ofReads).filter((own) => !replaced.includes(own));
  return kept.length > 0
    ? ` Writes stay on ${namesOf(kept)}, because closed connections move only reads.`
    : '';
}

function weightOf(backends: readonly WeightedBackend[]): number {
  return sum(backends.map(({ weight }) => weight));
}

function namesOf(backends: readonly WeightedBackend[]): string {
  return backends.map(({ upstream = '' }) => labelOf(backendId(upstream))).join(' and ');
}
