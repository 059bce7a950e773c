import { TRACKING_PARAMETERS } from '../../shared/ir/traffic-sample.js';

export interface SplitTarget {
  /** Path and query without tracking parameters. */
  readonly target: string;
  readonly tracking: string;
  /** One bit for each name. */
  readonly names: number;
}

const INDEXES: ReadonlyMap<string, number> = new Map(TRACKING_PARAMETERS.map((name, index) => [name, index]));

export function splitTracking(target: string): SplitTarget {
  const start = target.indexOf('?');
  if (start < 0) return { target, tracking: '', names: 0 };
  let [kept, tracking, names] = ['', '', 0];
  for (const pair of target.slice(start + 1).split('&')) {
    const [name = ''] = pair.split('=', 1);
    const index = INDEXES.get(name.startsWith('utm_') ? 'utm_*' : name);
    if (index === undefined) kept += `&${pair}`;
    else {
      tracking += `&${pair}`;
      names |= 1 << index;
    }
  }
  return { target: target.slice(0, start) + kept, tracking, names };
}
