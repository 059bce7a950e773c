/** Makes one mistake at a time in the manifests of the manual. */
import { stringify } from 'yaml';

import { isRecord } from '../../../src/shared/util/is-record.js';
import type { TemporaryDirectory } from '../temporary-directory.js';
import { follow } from './example-state.js';
import { MANUAL } from './pages.js';

export interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

export interface Example {
  readonly location: string;
  readonly configuration: string;
  readonly objects: readonly Manifest[];
}

export interface Mistake {
  readonly title: string;
  readonly example: Example;
  readonly objects: readonly unknown[];
  /** A report names the object if it contains one of these. */
  readonly names: readonly string[];
}

/** Users choose the keys of these maps, so another key is no mistake that a program could find. */
const FREE_KEYS =
  /\.(labels|matchLabels|selector|data|stringData|parameters|params|secrets|\w*[hH]eaders|infrastructure\.annotations)$/;
const NAMES =
  /(Refs?|From|service|secret|configMap|secrets\.\w+)\.(name|namespace|sectionName|kind|key)$|\.(secretName|\w+ClassName|controller(Name)?|cacheName)$|-secret$/;

const misspell = (word: string): string => `${word.slice(0, -1)}${word.endsWith('q') ? 'z' : 'q'}`;

/** Each kind of mistake at each field occurs once, in the first example that has the field. */
export function mistakesOfManual(directory: TemporaryDirectory): readonly Mistake[] {
  const mistakes = new Map<string, Mistake>();
  for (const page of MANUAL)
    for (const [{ language, location }, state] of follow(page, directory)) {
      if (language !== 'yaml') continue;
      const objects = state.objects.map((one) => one.toJS() as Manifest);
      const example = { location, objects, configuration: stringify(state.configuration) };
      for (const mistake of objects.flatMap((object) => mistakesOf(object, example)))
        mistakes.set(mistake.title, mistakes.get(mistake.title) ?? mistake);
    }
  return [...mistakes.values()];
}

function mistakesOf(object: Manifest, example: Example): readonly Mistake[] {
  const { kind, metadata } = object;
  const { name, namespace } = metadata;
  const moved = { ...object, metadata: { ...metadata, namespace: 'elsewhere' } };
  const changes = [...misspellings(object, kind)];
  if (namespace !== undefined && kind.endsWith('Policy')) changes.push([`move ${kind} ${name}`, moved]);
  if (
    kind === 'ReferenceGrant' ||
    example.objects.some((other) => other !== object && refersTo(other, object))
  ) {
    changes.push([`delete ${kind} ${name}`, undefined]);
    changes.push([`rename ${kind} ${name}`, { ...object, metadata: { ...metadata, name: misspell(name) } }]);
    if (namespace !== undefined) changes.push([`move ${kind} ${name}`, moved]);
  }
  const keys = [name, `${namespace ?? 'default'}/${name}`, `elsewhere/${name}`];
  return changes.map(([title, changed]) => ({
    title,
    example,
    objects: example.objects.flatMap((one) => (one === object ? (changed ?? []) : one)),
    names: kind === 'ReferenceGrant' ? [kind] : keys.map((key) => `${kind} ${key}`),
  }));
}

function refersTo(other: Manifest, { kind, metadata }: Manifest): boolean {
  const text = JSON.stringify({
    ...other,
    kind: '',
    metadata: { ...other.metadata, name: '', namespace: '' },
  });
  const hasDefaultKind = /^(Service|Secret|ConfigMap|Gateway|\w+Class|TricksterFilter)$/.test(kind);
  return text.includes(`${hasDefaultKind ? '' : `"kind":"${kind}","name":`}"${metadata.name}"`);
}

function* misspellings(value: unknown, path: string): Generator<[title: string, changed: unknown]> {
  if (typeof value === 'string') yield* misspelledTexts(value, path);
  else if (Array.isArray(value)) {
    for (const [index, item] of value.entries())
      for (const [title, changed] of misspellings(item, path)) yield [title, value.with(index, changed)];
  } else if (isRecord(value)) yield* misspelledFields(value, path);
}

function* misspelledFields(
  value: Readonly<Record<string, unknown>>,
  path: string,
): Generator<[string, unknown]> {
  for (const key of Object.keys(value)) {
    const { [key]: item, ...rest } = value;
    const field = `${path}.${key}`;
    // Without these, a document has no identity, and a report can name only its line.
    const isIdentity = /^\w+\.(kind|apiVersion|metadata(\.name)?)$/.test(field);
    if (!isIdentity && !FREE_KEYS.test(path))
      yield [`misspell the field ${field}`, { ...rest, [misspell(key)]: item }];
    for (const [title, changed] of misspellings(item, field)) yield [title, { ...value, [key]: changed }];
  }
}

function* misspelledTexts(text: string, path: string): Generator<[string, unknown]> {
  if (NAMES.test(path)) yield [`misspell the name in ${path}`, misspell(text)];
  if (!/snippet$|waf\.rules$/i.test(path)) return;
  for (const { 0: word, index } of text.matchAll(/(?<=^ *)[a-z_]+(?= )/gim))
    yield [
      `misspell the directive ${word} in ${path}`,
      text.slice(0, index) + misspell(word) + text.slice(index + word.length),
    ];
}
