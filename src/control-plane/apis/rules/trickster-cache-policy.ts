import { parseDuration } from '../../../shared/util/text/duration.js';
import type { TricksterCachePolicy } from '../policy/trickster-cache-policy.js';
import { fieldPath, type FieldProblem } from '../validation/field-problem.js';
import { problemWhen } from './rule.js';

const FIELD_NAME = /^[A-Za-z0-9!#$%&'*+\-.^_`|~]+$/;

/** A header has one operation in a map, however it is spelled. */
export function* headerOperations({ spec }: TricksterCachePolicy): Generator<FieldProblem> {
  const maps = [
    ['spec.requestHeaders', spec.requestHeaders],
    ['spec.responseHeaders', spec.responseHeaders],
    ['spec.cors.headers', spec.cors?.headers],
  ] as const;
  for (const [path, map = {}] of maps) {
    const seen = new Map<string, string>();
    for (const key of Object.keys(map)) {
      const name = key.replace(/^[+-]/, '').toLowerCase();
      const earlier = seen.get(name);
      yield* problemWhen(
        !FIELD_NAME.test(name),
        fieldPath(path, key),
        'must have a key that is a header name, optionally prefixed with "+" to append or "-" to remove',
      );
      yield* problemWhen(
        earlier !== undefined,
        fieldPath(path, key),
        `must not repeat the header of "${String(earlier)}"`,
      );
      seen.set(name, key);
    }
  }
}

export function* sessionTimes({ spec }: TricksterCachePolicy): Generator<FieldProblem> {
  for (const field of ['stickyTTL', 'stickyIdle'] as const) {
    const text = spec[field];
    yield* problemWhen(
      text !== undefined && (parseDuration(text) ?? 0) < 1_000,
      `spec.${field}`,
      'must be at least 1s',
    );
  }
}
