import type { Overview } from '../../src/operations/management/api/overview.js';
import { HISTORY_MS, SAMPLE_MS } from '../../src/operations/management/api/traffic.js';
import { requestJson } from './request.js';
import { type Polled, usePolling } from './use-polling.js';

/** Fetches only new samples, and appends them to the history. */
export function useOverview(): Polled<Overview> {
  return usePolling<Overview>(
    async (signal, previous) => {
      const known = previous?.samples ?? [];
      const since = known.at(-1)?.atMs ?? 0;
      const overview = await requestJson<Overview>(`overview?live&since=${since}`, signal);
      const oldest = (overview.atMs ?? since) - HISTORY_MS;
      return { ...overview, samples: [...known.filter(({ atMs }) => atMs > oldest), ...overview.samples] };
    },
    'overview',
    SAMPLE_MS,
  );
}
