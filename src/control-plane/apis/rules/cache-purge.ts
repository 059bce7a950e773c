import type { CachePurge } from '../infra/cache-purge.js';
import type { FieldProblem } from '../validation/field-problem.js';
import { problemWhen } from './rule.js';

export function* somethingToPurge({ spec }: CachePurge): Generator<FieldProblem> {
  const { urls, prefixes, hosts, tags, everything } = spec;
  yield* problemWhen(
    !everything && !urls && !prefixes && !hosts && !tags,
    'spec',
    'must set urls, prefixes, hosts, tags or everything',
  );
}
