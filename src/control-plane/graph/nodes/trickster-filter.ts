import { detailed, type Message, prefixed } from '../../../shared/causes/problem-message.js';
import { Unresolved } from '../../../controls/control-definition.js';
import type { CompiledFilter, FilterProgram } from '../../../shared/ir/filter-program.js';
import { fingerprint } from '../../../shared/util/collections/fingerprint.js';
import { SecretBytes } from '../../../shared/util/secret-bytes.js';
import { objectRefOf } from '../../apis/object-ref.js';
import {
  MAX_FILTER_SOURCE_LENGTH,
  secretsOfFilter,
  type TricksterFilter,
} from '../../apis/policy/trickster-filter.js';
import type { Checked, PolicyCheck } from '../checks/checked.js';
import { checkTricksterFilter } from '../checks/trickster-filter.js';
import { filterConditions } from '../conditions/trickster-filter.js';
import type { Scope } from '../context.js';
import { PolicyReferences } from '../policies/trickster-traffic/policy-references.js';
import type { TricksterFilterNode } from './trickster-filter-node.js';
import { PROBLEMS } from '../../../shared/causes/object-problems.js';

interface FilterScope extends Scope {
  /** Undefined if the program is not compiled yet. */
  readonly compiledOf: (program: FilterProgram) => CompiledFilter | undefined;
}

/** @param isEnabled whether any class allows filters. Otherwise no code of a user is parsed or run. */
export function resolveTricksterFilter(
  filter: Checked<TricksterFilter, PolicyCheck>,
  isEnabled: boolean,
  scope: FilterScope,
): TricksterFilterNode {
  const node = { ref: objectRefOf('TricksterFilter', filter), generation: filter.metadata.generation ?? 0 };
  if (!isEnabled) return { ...node, accepted: filterConditions.disabled() };
  const { fault } = filter.check ?? checkTricksterFilter(filter);
  if (fault !== undefined) return { ...node, accepted: filterConditions.invalid(fault) };
  const { program, missing } = readProgram(filter, scope);
  // Files under review rarely include their Secrets, and `validate` must still find a syntax error.
  const compiled = program && compile(filter, program, scope);
  if (compiled && (missing === undefined || !compiled.control)) return { ...node, ...compiled };
  return { ...node, accepted: filterConditions.refNotFound(missing ?? '') };
}

/** `missing` is the first reference that cannot be resolved. There is a program unless that is the source. */
function readProgram(
  filter: TricksterFilter,
  scope: Scope,
): { readonly program?: FilterProgram; readonly missing?: Message } {
  const { source = '', sourceFrom, parameters = {}, secrets = {} } = filter.spec;
  const references = new PolicyReferences(filter.metadata, secretsOfFilter(filter), scope);
  let program: FilterProgram | undefined;
  try {
    const code = sourceFrom ? references.value('ConfigMap', sourceFrom, 'spec.sourceFrom') : source;
    program = { code, parameters: mapSorted(parameters, (value) => value), secrets: {} };
    const values = mapSorted(secrets, (ref, name) => references.value('Secret', ref, `spec.secrets.${name}`));
    return { program: { ...program, secrets: values } };
  } catch (error) {
    if (!(error instanceof Unresolved)) throw error;
    return { missing: detailed(error), ...(program && { program: { ...program, isIncomplete: true } }) };
  }
}

/** Sorted, because the version of a filter is part of cache keys. */
function mapSorted<A, B>(
  values: Readonly<Record<string, A>>,
  convert: (value: A, name: string) => B,
): Readonly<Record<string, B>> {
  const sorted = Object.entries(values).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(sorted.map(([name, value]) => [name, convert(value, name)]));
}

function compile(
  { metadata: { namespace, name }, spec: { sourceFrom } }: TricksterFilter,
  program: FilterProgram,
  { compiledOf }: FilterScope,
): Pick<TricksterFilterNode, 'accepted' | 'control' | 'uncompiled'> {
  const compiled =
    program.code.length > MAX_FILTER_SOURCE_LENGTH
      ? { problem: `the source is longer than ${MAX_FILTER_SOURCE_LENGTH} characters` }
      : compiledOf(program);
  if (!compiled)
    return { accepted: filterConditions.invalid('the source is not compiled yet'), uncompiled: program };
  if ('problem' in compiled) {
    const where = sourceFrom
      ? `${sourceFrom.key} in ConfigMap ${namespace}/${sourceFrom.name}`
      : 'spec.source';
    return {
      accepted: filterConditions.invalid(
        detailed(prefixed(where, compiled.problem), { field: 'spec.source', fix: PROBLEMS.CallFailed.fix }),
      ),
    };
  }
  const { parameters } = program;
  return {
    accepted: filterConditions.accepted(compiled.hooks),
    control: {
      key: `filter/${namespace}/${name}`,
      type: 'filter',
      ...compiled,
      parameters,
      secrets: mapSorted(program.secrets, (value) => new SecretBytes(value)),
      revision: fingerprint(JSON.stringify([compiled.code, parameters])),
    },
  };
}
