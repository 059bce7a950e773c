/** Input that is valid, but rarely what its author meant. */
import { readFileSync } from 'node:fs';

import { TypeGuard } from '@sinclair/typebox';

import { type AnyObject, isOfKind } from '../../control-plane/apis/objects.js';
import type { FieldProblem } from '../../control-plane/apis/validation/field-problem.js';
import { decodeText } from '../../control-plane/files/decode-text.js';
import type { FileProblem } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { parseDocuments } from '../../control-plane/files/parse-document.js';
import { NO_OBJECT } from '../../control-plane/files/identify.js';
import { locate } from '../../control-plane/files/tracked-object.js';
import { OptionsSchema } from '../../options/schema.js';
import { FILTER_HOOKS } from '../../shared/ir/filter-program.js';
import { isRecord } from '../../shared/util/is-record.js';
import { variablesIn } from '../migrate/envoy-gateway/header-variables.js';

/** Only after a space or at the start of a line, because URLs and path patterns have the same characters. */
const COMMENT = /(?<=^|\s)(?:\/\/.*|\/\*[^]*?(?:\*\/|$(?![^])))/gm;

export function likelyMistakes({ objects, files, cluster }: FilesState): readonly FileProblem[] {
  const ofObjects = [...objects.values()].flatMap((tracked) =>
    [literalWildcards, partialWildcards, envoyVariables, unexportedHooks]
      .flatMap((find): FieldProblem[] => [...find(tracked.object, cluster)])
      .map((problem): FileProblem => ({ severity: 'warning', ...locate(tracked, problem.path), ...problem })),
  );
  const configurations = [...files].filter(
    ([file, reading]) =>
      reading.objects.length === 0 &&
      reading.foreign.some(({ kind }) => kind === NO_OBJECT) &&
      isConfiguration(file),
  );
  const message =
    'looks like a configuration file, which is not checked as a manifest: pass it with --config';
  return [
    ...ofObjects,
    ...configurations.map(([file]): FileProblem => ({ severity: 'warning', file, path: '', message })),
  ];
}

function* literalWildcards(object: AnyObject): Generator<FieldProblem> {
  if (!isOfKind('HTTPRoute', object)) return;
  for (const [rule, { matches }] of object.spec.rules.entries())
    for (const [match, { path }] of matches.entries()) {
      if (path.type === 'RegularExpression' || !path.value.includes('*')) continue;
      const message =
        'contains *, which is not a wildcard here. PathPrefix /a already matches everything below /a; for patterns, use RegularExpression';
      yield { path: `spec.rules[${rule}].matches[${match}].path.value`, message };
    }
}

function* partialWildcards(object: AnyObject): Generator<FieldProblem> {
  if (!isOfKind('TricksterTrafficPolicy', object)) return;
  for (const [index, { path = '' }] of (object.spec.waf?.exclusions ?? []).entries())
    if (path.split('/').some((segment) => segment !== '*' && segment.includes('*')))
      yield {
        path: `spec.waf.exclusions[${index}].path`,
        message:
          'contains *, which is a wildcard only as a whole segment. A path already covers everything below it',
      };
}

function* envoyVariables(object: AnyObject): Generator<FieldProblem> {
  if (!isOfKind('HTTPRoute', object) && !isOfKind('GRPCRoute', object)) return;
  const owners = (object.spec.rules ?? []).flatMap(({ filters, backendRefs = [] }, rule) => [
    { path: `spec.rules[${rule}]`, filters },
    ...backendRefs.map((ref, index) => ({
      path: `spec.rules[${rule}].backendRefs[${index}]`,
      filters: ref.filters,
    })),
  ]);
  for (const { path, filters = [] } of owners)
    for (const [position, filter] of filters.entries())
      for (const { modifier, operation, index, variable } of variablesIn(filter))
        yield {
          path: `${path}.filters[${position}].${modifier}.${operation}[${index}].value`,
          message: `contains Envoy's variable ${variable}, which trickster-gateway sends as text. Remove it, or set the header with requestRewriter or a TricksterFilter`,
        };
}

/** A function with the name of a hook that is mentioned only once is neither exported later nor called. */
function* unexportedHooks(object: AnyObject, { ConfigMap }: FilesState['cluster']): Generator<FieldProblem> {
  if (!isOfKind('TricksterFilter', object)) return;
  const { source, sourceFrom } = object.spec;
  const shared =
    sourceFrom && ConfigMap.get(`${object.metadata.namespace}/${sourceFrom.name}`)?.data?.[sourceFrom.key];
  const text = source ?? shared ?? '';
  const code = text.replaceAll(COMMENT, '');
  for (const hook of FILTER_HOOKS) {
    const isDeclared = new RegExp(String.raw`(?<!\bexport\s+)\b(?:function|const|let|var)\s+${hook}\b`).test(
      code,
    );
    if (isDeclared && code.split(new RegExp(String.raw`\b${hook}\b`)).length === 2)
      yield {
        path: source === undefined ? 'spec.sourceFrom' : 'spec.source',
        message: `declares ${hook} without export, so it does not run`,
      };
  }
}

function isConfiguration(file: string): boolean {
  try {
    const value = parseDocuments(decodeText(readFileSync(file)))[0]?.value;
    const keys = isRecord(value) ? Object.keys(value) : [];
    return (
      keys.length > 0 &&
      keys.every((key) => TypeGuard.IsObject(OptionsSchema) && Object.hasOwn(OptionsSchema.properties, key))
    );
  } catch {
    // Standard input cannot be read twice.
    return false;
  }
}
