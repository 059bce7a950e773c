import { readFileSync } from 'node:fs';

import { Type, type TSchema } from '@sinclair/typebox';

import { CLASS_PARAMETERS } from '../../src/graph/nodes/class-parameters.js';
import { OptionsSchema } from '../../src/options/schema.js';
import {
  ACCESS_LOG_EXTENSIONS,
  ACCESS_LOG_TOKENS,
  needsArgument,
} from '../../src/engine/access-log/access-log-tokens.js';
import { JSON_FIELDS } from '../../src/engine/access-log/json-line.js';
import { TERMINATIONS } from '../../src/engine/exchange/exchange-record.js';
import { EVENT_REASONS } from '../../src/planning/events.js';
import { cachePolicySettings } from '../../src/apis/policy/trickster-cache-policy.js';
import { fieldRows } from './field-rows.js';
import { optionRows } from './option-rows.js';

interface Boundary {
  readonly does: string;
  readonly mayImport: readonly string[] | 'everything';
}

/** What .dependency-cruiser.cjs reads. */
const BOUNDARIES = JSON.parse(
  readFileSync(new URL('../boundaries.json', import.meta.url), 'utf8'),
) as Readonly<Record<'layers' | 'engine', Readonly<Record<string, Boundary>>>>;

/** Everything that a policy can say but what it governs. */
const POLICY_SETTINGS: TSchema = Type.Object(cachePolicySettings);

/** What is generated of the documentation, by page and by the name that its place there has. */
export const GENERATED_TABLES: Readonly<Record<string, Readonly<Record<string, () => string>>>> = {
  'docs/configuration.md': {
    options: () =>
      table(
        ['key', 'default', 'meaning', 'a change'],
        optionRows(OptionsSchema).map((row) => [
          `\`${row.key}\``,
          row.default,
          row.meaning,
          row.isLive ? 'at once' : 'restart',
        ]),
      ),
    'class parameters': () =>
      table(
        ['key', 'default', 'meaning'],
        [...CLASS_PARAMETERS].map(([key, { meaning, default: value }]) => [
          `\`${key}\``,
          value === undefined ? '' : `\`${value}\``,
          meaning,
        ]),
      ),
    'access log tokens': () =>
      table(
        ['token', 'value'],
        [
          ...[...ACCESS_LOG_TOKENS].map(([letter, token]) => [
            `\`%${needsArgument(token) ? '{name}' : ''}${letter}\``,
            token.meaning,
          ]),
          ...[...ACCESS_LOG_EXTENSIONS].map(([name, { meaning }]) => [`\`%{${name}}x\``, meaning]),
          ['`%%`', 'a percent sign'],
        ],
      ),
    'access log fields': () => pairs(['field', 'value'], JSON_FIELDS),
    terminations: () => pairs(['termination', 'what happened'], TERMINATIONS),
  },
  'docs/caching.md': {
    'policy fields': () =>
      table(
        ['field', 'value', 'meaning'],
        fieldRows(POLICY_SETTINGS).map(({ path, value, meaning }) => [`\`${path}\``, value, meaning]),
      ),
  },
  'ARCHITECTURE.md': {
    layers: () => boundaries(BOUNDARIES.layers),
    'engine folders': () => boundaries(BOUNDARIES.engine),
  },
  'docs/conditions.md': {
    events: () => pairs(['reason', 'meaning'], EVENT_REASONS),
  },
};

/** A page with its generated parts as they are now. Throws when one has no place in it. */
export function withTables(page: string, tables: Readonly<Record<string, () => string>>): string {
  return Object.entries(tables).reduce((text, [name, make]) => {
    const [begin, end] = [`<!-- generated: ${name} -->\n`, '\n<!-- end -->'];
    const from = text.indexOf(begin);
    const to = text.indexOf(end, from);
    if (from < 0 || to < 0) throw new Error(`there is no place for "${name}"`);
    return text.slice(0, from + begin.length) + make() + text.slice(to);
  }, page);
}

function boundaries(folders: Readonly<Record<string, Boundary>>): string {
  return table(
    ['folder', 'does', 'may import'],
    Object.entries(folders).map(([folder, { does, mayImport }]) => [
      `\`${folder}\``,
      does,
      typeof mayImport === 'string' ? mayImport : mayImport.join(', ') || '–',
    ]),
  );
}

function pairs(head: readonly string[], meanings: Readonly<Record<string, string>>): string {
  return table(
    head,
    Object.entries(meanings).map(([name, meaning]) => [`\`${name}\``, meaning]),
  );
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.join(' | ')} |`.replaceAll('|  |', '| |'))
    .join('\n');
}
