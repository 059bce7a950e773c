/** Reads Traefik's static configuration from its pod. Traefik uses one source: a file, else arguments, else the environment. */

import { posix } from 'node:path';

import { parse } from 'yaml';

import type { ConfigMap } from '../../../../control-plane/apis/core/config-map.js';
import { isRecord, recordsOf } from '../../../../shared/util/is-record.js';
import type { Fields, SourceObject, Workspace } from '../../conversion.js';
import { listOf } from '../router-annotations.js';

type Setting = readonly [name: string, value: string];

/** Holds the settings by the names of Traefik's arguments, without the dashes and in any case. */
export class StaticConfiguration {
  readonly #settings = new Map<string, { readonly name: string; readonly values: string[] }>();

  constructor(settings: readonly Setting[]) {
    for (const [name, value] of settings) {
      const earlier = this.#settings.get(name.toLowerCase());
      if (earlier) earlier.values.push(value);
      else this.#settings.set(name.toLowerCase(), { name, values: [value] });
    }
  }

  /** The names keep the case that the user wrote. */
  get names(): readonly string[] {
    return [...this.#settings.values()].map(({ name }) => name);
  }

  text(name: string): string | undefined {
    return this.#settings.get(name.toLowerCase())?.values.at(-1);
  }

  /** Whether the value is a template, or a variable from a ConfigMap or Secret. */
  hasPlaceholder(name: string): boolean {
    const values = this.#settings.get(name.toLowerCase())?.values ?? [];
    return values.some((value) => /\{\{|\$[({]\w/.test(value));
  }

  /** A repeated argument adds to its list. */
  list(name: string): readonly string[] {
    const values = this.#settings.get(name.toLowerCase())?.values ?? [];
    return values.flatMap((value) => listOf(value));
  }

  isOff(name: string): boolean {
    return this.text(name) !== undefined && !this.isOn(name);
  }

  /** Whether a switch is on. A section is also turned on by any of its settings. */
  isOn(name: string): boolean {
    const value = this.text(name);
    if (value !== undefined) return /^(?:1|t|true)$/i.test(value);
    return [...this.#settings.keys()].some((key) => key.startsWith(`${name.toLowerCase()}.`));
  }
}

export interface PodConfiguration {
  readonly settings: StaticConfiguration | undefined;
  /** Says why the settings may be incomplete, and how the user can supply them. */
  readonly problem?: string;
  /** The ConfigMap that contains the settings. */
  readonly configMap?: ConfigMap;
}

const DEFAULT_FILES = ['/etc/traefik', '/root/.config', ''].flatMap((directory) =>
  ['toml', 'yaml', 'yml'].map((extension) => `${directory}/traefik.${extension}`),
);
const MAX_DEPTH = 12;

export function readStaticConfiguration(
  workload: SourceObject,
  { pod, container }: { readonly pod: Fields; readonly container: Fields },
  workspace: Workspace,
): PodConfiguration {
  const args = argumentsOf(container);
  const fallback = new StaticConfiguration(args.length > 0 ? args : environmentOf(container));
  const configFile = new StaticConfiguration(args).text('configFile');
  const inlineSettings = configFile === undefined && fallback.isOn('entryPoints') ? fallback : undefined;
  const mounted = (configFile === undefined ? DEFAULT_FILES : [posix.resolve('/', configFile)])
    .flatMap((path) => mountedAt(path, pod, container) ?? [])
    // If the arguments define entry points, a mounted directory that is no ConfigMap is assumed to hold no static settings.
    .filter(({ configMap, isFile }) => !inlineSettings || isFile || configMap !== undefined);
  for (const file of mounted) {
    const read = readFile(file, workload, workspace);
    if (read) return read.settings || file.isFile ? read : { ...read, settings: inlineSettings };
  }
  if (!inlineSettings) return unreadable(workload, 'its settings are in a file that cannot be read');
  const usesEnvFrom = args.length === 0 && recordsOf(container['envFrom']).length > 0;
  return { ...(usesEnvFrom && unreadable(workload, 'envFrom may add settings')), settings: inlineSettings };
}

/** Returns undefined if the volume has no such file. */
function readFile(
  { path, configMap: name, key }: MountedFile,
  workload: SourceObject,
  { cluster }: Workspace,
): PodConfiguration | undefined {
  const { namespace } = workload.metadata;
  if (name === undefined) return unreadable(workload, 'its settings are in a file that no ConfigMap holds');
  const configMap = cluster.ConfigMap.get(`${namespace}/${name}`);
  if (!configMap) {
    const command = `kubectl -n ${namespace} get configmap ${name} -o yaml`;
    const problem = `its settings may be in a ConfigMap that is not in the input: add the output of \`${command}\``;
    return { settings: undefined, problem };
  }
  const text = configMap.data?.[key];
  if (text === undefined) return undefined;
  const settings = parseFile(path, text);
  return settings
    ? { settings, configMap }
    : unreadable(workload, `its settings are in ${path}, which is not YAML`);
}

function unreadable({ kind, metadata: { namespace, name } }: SourceObject, cause: string): PodConfiguration {
  const command = `kubectl -n ${namespace} get ${kind.toLowerCase()} ${name} -o yaml`;
  const fix = `pass the output of \`${command}\` instead, with the settings as its args`;
  return { settings: undefined, problem: `${cause}: ${fix}` };
}

/** A value follows `=`, or is the next word. Kubernetes expands `$(NAME)` first. */
function argumentsOf(container: Fields): readonly Setting[] {
  const variables = new Map(variablesOf(container));
  const words = [container['command'] ?? [], container['args'] ?? []]
    .flat()
    .map((word) => (isScalar(word) ? String(word) : ''))
    .map((word) => word.replace(/\$\((\w+)\)/g, (whole, name: string) => variables.get(name) ?? whole));
  return words.flatMap((word, index) => {
    const [, name, value] = /^--?([a-z][^=\s]*)(?:=(.*))?$/is.exec(word) ?? [];
    const next = words[index + 1] ?? '-';
    return name === undefined ? [] : [[name, value ?? (next.startsWith('-') ? 'true' : next)] as const];
  });
}

function environmentOf(container: Fields): readonly Setting[] {
  return variablesOf(container)
    .filter(([name]) => name.startsWith('TRAEFIK_'))
    .map(([name, value]) => [name.slice('TRAEFIK_'.length).replaceAll('_', '.').toLowerCase(), value]);
}

/** A value from a Secret or ConfigMap stays a placeholder. */
function variablesOf(container: Fields): readonly Setting[] {
  return recordsOf(container['env']).map(({ name, value }) => [
    String(name),
    isScalar(value) ? String(value) : `$(${String(name)})`,
  ]);
}

interface MountedFile {
  readonly path: string;
  /** The name is undefined if the volume is no ConfigMap. */
  readonly configMap: string | undefined;
  readonly key: string;
  /** The file itself is mounted, so it exists. */
  readonly isFile: boolean;
}

function mountedAt(path: string, pod: Fields, container: Fields): MountedFile | undefined {
  const [mount] = recordsOf(container['volumeMounts'])
    .map(({ name, mountPath, subPath }) => ({
      name,
      rest: posix.relative(posix.resolve('/', String(mountPath)), path),
      subPath: typeof subPath === 'string' ? subPath : '',
    }))
    .filter(({ rest }) => !rest.startsWith('..'))
    .sort((a, b) => a.rest.length - b.rest.length);
  if (!mount) return undefined;
  const { configMap } = recordsOf(pod['volumes']).find(({ name }) => name === mount.name) ?? {};
  const { name, items } = isRecord(configMap) ? configMap : {};
  const file = posix.join(mount.subPath, mount.rest);
  const key = items === undefined ? file : recordsOf(items).find((item) => item['path'] === file)?.['key'];
  if (typeof key !== 'string') return undefined;
  return { path, configMap: typeof name === 'string' ? name : undefined, key, isFile: mount.rest === '' };
}

function parseFile(path: string, text: string): StaticConfiguration | undefined {
  if (!/\.ya?ml$/i.test(path)) return undefined;
  try {
    const content: unknown = parse(text, { merge: true, logLevel: 'error' });
    return isRecord(content) ? new StaticConfiguration(flatten(content, [])) : undefined;
  } catch {
    return undefined;
  }
}

/** An empty section turns its feature on. */
function flatten(value: unknown, path: readonly string[]): readonly Setting[] {
  if (path.length > MAX_DEPTH) throw new RangeError('nested too deeply');
  const name = path.join('.');
  if (isScalar(value)) return [[name, String(value)]];
  if (Array.isArray(value)) return [[name, value.filter(isScalar).join(',')]];
  const entries = Object.entries(isRecord(value) ? value : {});
  if (entries.length === 0) return [[name, 'true']];
  return entries.flatMap(([key, item]) => flatten(item, [...path, key]));
}

function isScalar(value: unknown): value is string | number | boolean {
  return ['string', 'number', 'boolean'].includes(typeof value);
}
