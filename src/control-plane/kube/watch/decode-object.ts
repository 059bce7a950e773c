import { defined } from '../../../shared/util/collections/collections.js';
import { isRecord } from '../../../shared/util/is-record.js';
import { DEFINITIONS, type Kind } from '../../apis/kinds.js';
import type { KubernetesObject } from '../../apis/meta.js';
import type { ObjectsByKind } from '../../apis/objects.js';
import { isSkippedEntry, skipInvalidRules } from '../../apis/policy/traffic/skipped-rules.js';
import { parseObject } from '../../apis/validate.js';
import type { FieldProblem } from '../../apis/validation/field-problem.js';
import { listAt, textAt } from '../client/json.js';
import type { Decoded } from './object-store.js';
import { withMissingFields } from './pruned-fields.js';

/**
 * Decodes an object that the API server has validated, possibly with the CRD of a later version. A policy or filter with a
 * value that this version rejects is read in part, because dropping it would leave its targets unprotected.
 */
export function decodeObject<K extends Kind>(kind: K, written: unknown): Decoded<ObjectsByKind[K]> {
  const violationsOf = (object: unknown): readonly FieldProblem[] =>
    kind.startsWith('Trickster') ? DEFINITIONS[kind].parser.findViolations(object) : [];
  const found = violationsOf(written);
  const raw =
    kind === 'TricksterTrafficPolicy' && isRecord(written) ? skipInvalidRules(written, found) : undefined;
  const skippedRules = raw?.skippedRules;
  const refused = (skippedRules ? violationsOf(raw) : found).filter(
    ({ path }) => path.startsWith('spec.') && !isSkippedEntry({ skippedRules }, path),
  );
  const [first] = refused;
  const parsed = parseObject(kind, readablePart(raw ?? written, refused));
  if ('problems' in parsed)
    return { problem: parsed.problems.map(({ path, message }) => `${path} ${message}`.trim()).join('; ') };
  const object = raw
    ? { ...withMissingFields(parsed.object, written), ...defined({ skippedRules }) }
    : parsed.object;
  if (!first) return { object };
  const { unsupportedFields: unknown = [] }: KubernetesObject = object;
  // These field paths decide whether TCP, TLS and UDP routes fail closed too.
  const unsupportedFields = [...refused.map(({ path }) => path), ...unknown];
  const invalid = { invalidField: first.path, invalidReason: first.message, failsOnlyHttp: true };
  return { object: { ...object, ...invalid, unsupportedFields } };
}

/**
 * Omits each field of `spec` that has an invalid value, but keeps every readable target. An invalid selector then selects
 * all objects of its kind, and a reference with an invalid section targets the whole object.
 */
function readablePart(raw: unknown, refused: readonly FieldProblem[]): unknown {
  if (refused.length === 0 || !isRecord(raw) || !isRecord(raw['spec'])) return raw;
  const isRefused = (field: string): boolean =>
    refused.some(({ path }) => path.startsWith(field) && !/^\w/.test(path.slice(field.length)));
  const fields = Object.entries(raw['spec']).filter(([name]) => !isRefused(`spec.${name}`));
  const refs = listAt(raw, 'spec', 'targetRefs').flatMap((ref, index) => {
    const kind = textAt(ref, 'kind');
    const name = textAt(ref, 'name');
    if (kind === undefined || name === undefined) return [];
    return [isRefused(`spec.targetRefs[${index}]`) ? { kind, name } : ref];
  });
  const selectors = listAt(raw, 'spec', 'targetSelectors').flatMap((selector, index) => {
    const path = `spec.targetSelectors[${index}]`;
    if (isRefused(`${path}.kind`)) return [];
    return [isRefused(path) ? { kind: textAt(selector, 'kind') } : selector];
  });
  // A policy without targets has no status that could report the problem, so the whole object is rejected.
  const hasTargets = refs.length + selectors.length > 0;
  if (!hasTargets && ['spec.targetRefs', 'spec.targetSelectors'].some(isRefused)) return raw;
  return {
    ...raw,
    spec: {
      ...Object.fromEntries(fields),
      ...(refs.length > 0 && { targetRefs: refs }),
      ...(selectors.length > 0 && { targetSelectors: selectors }),
    },
  };
}
