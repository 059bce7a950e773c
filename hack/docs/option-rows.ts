import { type TSchema, TypeGuard } from '@sinclair/typebox';

import type { FieldFacts, NameFacts } from '../../src/shared/formats/options/fields.js';

/** A key of the configuration file as docs/configuration.md shows it. */
export interface OptionRow {
  /** `caches.<name>.provider` */
  readonly key: string;
  readonly default: string;
  readonly meaning: string;
  /** A change takes effect without a restart. */
  readonly isLive: boolean;
}

/** Every key that has a meaning of its own, in the order of the schema. */
export function optionRows(
  schema: TSchema,
  path: readonly string[] = [],
  isParentLive = false,
): readonly OptionRow[] {
  // What `value`, `list` and `named` have put there.
  const facts = schema as Partial<FieldFacts & NameFacts>;
  const isLive = isParentLive || facts.isLive === true;
  if (facts.meaning !== undefined) {
    return [{ key: path.join('.'), default: defaultOf(facts), meaning: facts.meaning, isLive }];
  }
  if (TypeGuard.IsObject(schema)) {
    return Object.entries(schema.properties).flatMap(([key, member]) =>
      optionRows(member, [...path, key], isLive),
    );
  }
  const [element] = TypeGuard.IsRecord(schema) ? Object.values(schema.patternProperties) : [];
  return element ? optionRows(element, [...path, `<${facts.named ?? 'name'}>`], isLive) : [];
}

/** Replaces the keys of a named section with one row if an earlier section has the same keys. */
export function withoutRepeatedSections(rows: readonly OptionRow[]): readonly OptionRow[] {
  const listed = new Map<string, string>();
  const sections = Map.groupBy(rows, ({ key }) => key.replace(/^([^.]+(?:\.<name>)?).*/, '$1'));
  return [...sections].flatMap(([section, members]) => {
    const content = JSON.stringify(members.map((row) => ({ ...row, key: row.key.slice(section.length) })));
    const earlier = listed.get(content);
    if (earlier === undefined) {
      listed.set(content, section);
      return members;
    }
    const meaning = `A named alternative to \`${earlier}\`, with the same keys and defaults.`;
    return [{ key: section, default: '', meaning, isLive: members.every(({ isLive }) => isLive) }];
  });
}

/** The keys whose changes need no restart. A section stands for its keys if that holds for all of them. */
export function liveKeys(rows: readonly OptionRow[]): readonly string[] {
  return [...Map.groupBy(rows, ({ key }) => key.split('.')[0] ?? key)].flatMap(([section, members]) =>
    members.every(({ isLive }) => isLive)
      ? [section]
      : members.filter(({ isLive }) => isLive).map(({ key }) => key),
  );
}

function defaultOf({ default: value, otherwise }: Partial<FieldFacts>): string {
  if (otherwise !== undefined) return otherwise;
  if (value === undefined || JSON.stringify(value) === '{}') return '';
  return typeof value === 'number'
    ? String(value)
    : `\`${typeof value === 'string' ? value : JSON.stringify(value)}\``;
}
