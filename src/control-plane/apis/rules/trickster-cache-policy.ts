import { parseDuration } from '../../../shared/util/text/duration.js';
import { SAME_SETTINGS, type TricksterCachePolicy } from '../policy/trickster-cache-policy.js';
import { fieldPath, type FieldProblem } from '../validation/field-problem.js';
import { problemWhen, requiredWhen } from './rule.js';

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

/** Some settings have an earlier name, which is still accepted. */
export function* settingsGivenOnce({ spec }: TricksterCachePolicy): Generator<FieldProblem> {
  for (const [field, group, inGroup] of SAME_SETTINGS) {
    const fields: Readonly<Record<string, unknown>> = spec[group] ?? {};
    yield* problemWhen(
      spec[field] !== undefined && fields[inGroup] !== undefined,
      `spec.${field}`,
      `is the same setting as spec.${group}.${inGroup}: set only one`,
    );
  }
}

/** Lists that mean something with one choice only, and choices that mean nothing without their list. */
export function* listsOfChoices({ spec: { key, bypass } }: TricksterCachePolicy): Generator<FieldProblem> {
  const { mode, names } = key?.query ?? {};
  yield* requiredWhen(
    (names !== undefined) !== (mode === 'Include' || mode === 'Exclude'),
    'spec.key.query.names',
    'is required for mode Include and Exclude, and not allowed otherwise',
  );
  const { requestCacheControl, allowFrom } = bypass ?? {};
  yield* requiredWhen(
    (allowFrom !== undefined) !== (requestCacheControl === 'AllowFrom'),
    'spec.bypass.allowFrom',
    'is required for requestCacheControl AllowFrom, and not allowed otherwise',
  );
}

export function* statusCodes({ spec: { freshness } }: TricksterCachePolicy): Generator<FieldProblem> {
  for (const code of Object.keys(freshness?.statusTTLs ?? {}))
    yield* problemWhen(
      !/^[2-5][0-9][0-9]$/.test(code),
      fieldPath('spec.freshness.statusTTLs', code),
      'must have a key that is a status code from 200 to 599',
    );
}

export function* crossOriginHeaders({ spec: { cors } }: TricksterCachePolicy): Generator<FieldProblem> {
  const { mode = 'merge', headers } = cors ?? {};
  yield* problemWhen(
    headers !== undefined && mode !== 'merge' && mode !== 'replace',
    'spec.cors.headers',
    `must not be set for mode ${mode}`,
  );
  for (const name of Object.keys(headers ?? {}))
    yield* problemWhen(
      !/^[+-]?access-control-/i.test(name),
      fieldPath('spec.cors.headers', name),
      'must be an Access-Control header: use responseHeaders for others',
    );
}
