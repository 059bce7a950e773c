/** Prints the reference of a policy: for each section its purpose, guide, example and fields. */
import { readFileSync } from 'node:fs';

import { type TProperties, type TSchema, Type } from '@sinclair/typebox';

import { type FieldRow, fieldRows } from './field-rows.js';
import { table } from './markdown-table.js';
import type { PolicySection, PolicySections } from './policy-sections.js';

export function policyReference(spec: TProperties, sections: PolicySections): string {
  const schema: TSchema = Type.Omit(Type.Object(spec), ['targetRefs', 'targetSelectors']);
  const rows = Map.groupBy(fieldRows(schema), ({ path }) => sectionOf(path, sections));
  return Object.entries(sections)
    .map(([name, section]) => printSection(name, section, rows.get(name) ?? []))
    .join('\n\n');
}

/** Returns the name of the innermost section that has the field. */
export function sectionOf(path: string, sections: PolicySections): string {
  const [top = '', second] = path.split(/[.[]/);
  const name =
    [`${top}.${second}`, top].find((one) => one in sections) ??
    Object.keys(sections).find((one) => sections[one]?.fields?.split(/\s+/).includes(top));
  if (name === undefined) throw new Error(`the field ${top} needs a section in hack/docs/policy-sections.ts`);
  return name;
}

function printSection(name: string, section: PolicySection, rows: readonly FieldRow[]): string {
  const [first, ...members] = rows;
  if (!first)
    throw new Error(`hack/docs/policy-sections.ts has the section ${name}, but the policy does not`);
  // The row of the object itself would repeat the heading, so its description introduces the section.
  const isObject = first.path === name && first.value.endsWith('object');
  const introduction = [
    ...(isObject ? [first.meaning] : []),
    ...(section.needs === undefined ? [] : [`**Required:** ${section.needs}.`]),
    `See ${linkTo(section.guide)}.`,
  ];
  return [
    `${name.includes('.') ? '###' : '##'} ${section.fields === undefined ? `\`${name}\`` : name}`,
    introduction.join(' '),
    `\`\`\`yaml\n${nested(['spec', ...(section.fields === undefined ? name.split('.') : [])], section.example)}\n\`\`\``,
    table(
      ['Field', 'Value', 'Meaning'],
      (isObject ? members : rows).map(({ path, value, isRequired, meaning }) => [
        `\`${path}\``,
        isRequired ? `${value}, **required**` : value,
        meaning,
      ]),
    ),
  ].join('\n\n');
}

function nested(keys: readonly string[], yaml: string): string {
  return keys.reduceRight(
    (text, key) => (/^\w+$/.test(text) ? `${key}: ${text}` : `${key}:\n${text.replaceAll(/^/gm, '  ')}`),
    yaml,
  );
}

function linkTo(guide: string): string {
  const page = readFileSync(`docs/${guide.replace(/#.*/, '')}`, 'utf8');
  return `[${/^# (.+)/.exec(page)?.[1] ?? guide}](../${guide})`;
}
