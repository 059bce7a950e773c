/** Whether the figures on the page are current. Every load reports its state here, and the page shows the worst. */
import { createContext } from 'preact';
import { useEffect, useState } from 'preact/hooks';

/**
 * - `starting`: there is no result yet
 * - `current`: the last result arrived in time
 * - `stale`: the next result is overdue, or the gateway could not produce it
 * - `unreachable`: the last request got no response
 */
export type Freshness = 'starting' | 'current' | 'stale' | 'unreachable';

export interface LoadState {
  readonly freshness: Freshness;
  /** When the last result arrived. */
  readonly atMs?: number | undefined;
}

/** Changes when a replica starts, stops or gets its first configuration. Every load is then repeated. */
export const Generation = createContext('');

const WORST_FIRST: readonly Freshness[] = ['unreachable', 'stale', 'starting'];
const CURRENT: LoadState = { freshness: 'current' };
const loads = new Map<object, LoadState>();
const changes = new EventTarget();

/** Counts a load towards the state of the page, for as long as its component is mounted. */
export function useReportedState({ freshness, atMs }: LoadState): void {
  useEffect(() => {
    if (freshness === 'current') return undefined;
    const load = {};
    loads.set(load, { freshness, atMs });
    changes.dispatchEvent(new Event('change'));
    return () => {
      loads.delete(load);
      changes.dispatchEvent(new Event('change'));
    };
  }, [freshness, atMs]);
}

/** The worst state of all loads, with the time of the oldest result that is not current. */
export function usePageState(): LoadState {
  const [state, setState] = useState(CURRENT);
  useEffect(() => {
    const update = (): void => {
      const all = [...loads.values()];
      const freshness = WORST_FIRST.find((each) => all.some((load) => load.freshness === each));
      const times = all.flatMap(({ atMs }) => atMs ?? []);
      setState(freshness ? { freshness, atMs: times.length > 0 ? Math.min(...times) : undefined } : CURRENT);
    };
    update();
    changes.addEventListener('change', update);
    return () => {
      changes.removeEventListener('change', update);
    };
  }, []);
  return state;
}
