/**
 * add-lines: adds a YAML block of the manual, read from standard input, to the file of ~/my-gateway that its first line names.
 * Mappings are merged, lists are extended, and other values are replaced. In objects.yaml, an object replaces its namesake.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

import { parseAllDocuments, stringify } from 'yaml';

type Mapping = Readonly<Record<string, unknown>>;

const folder = join(homedir(), 'my-gateway');

function isMapping(value: unknown): value is Mapping {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function documentsOf(text: string): Mapping[] {
  return parseAllDocuments(text)
    .map((document): unknown => document.toJS() as unknown)
    .filter(isMapping);
}

function extended(base: unknown, lines: unknown): unknown {
  if (Array.isArray(base) && Array.isArray(lines)) return [...new Set<unknown>([base, lines].flat())];
  if (!isMapping(base) || !isMapping(lines)) return lines;
  const entries = Object.entries(lines).map(([key, value]) => [key, extended(base[key], value)]);
  return { ...base, ...Object.fromEntries(entries) };
}

function identityOf({ kind, metadata }: Mapping): string {
  return JSON.stringify([kind, isMapping(metadata) && [metadata['namespace'], metadata['name']]]);
}

function add(name: string, added: readonly Mapping[]): void {
  const file = join(folder, name);
  const present = existsSync(file) ? documentsOf(readFileSync(file, 'utf8')) : [];
  const documents =
    name === 'objects.yaml'
      ? [...new Map([...present, ...added].map((object) => [identityOf(object), object])).values()]
      : [extended(present[0], added[0])];
  mkdirSync(folder, { recursive: true });
  writeFileSync(file, documents.map((document) => stringify(document)).join('---\n'));
}

const block = readFileSync(0, 'utf8');
const [, named, key] = /^# ~\/my-gateway\/([\w.-]+)(?:, under (\w+))?/.exec(block) ?? [];
if (named !== undefined) add(named, documentsOf(key === undefined ? block : `${key}:\n${block}`));
else if (!block.startsWith('# configuration file')) throw new Error(`the block names no file:\n${block}`);
else if (existsSync(join(folder, 'kustomization.yaml'))) add('trickster-gateway.yaml', documentsOf(block));
else add('values.yaml', [{ config: documentsOf(block)[0] }]);
