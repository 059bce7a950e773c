import { readFileSync } from 'node:fs';

import { decodeText } from '../../control-plane/files/decode-text.js';
import { toOutsideAddress } from '../../control-plane/translation/service-address.js';
import {
  type ConfigOf,
  type ConfigSection,
  type ControlDefinition,
  entriesOf,
  type ServiceSettings,
} from '../../controls/control-definition.js';
import { CONTROLS, type KnownControl } from '../../controls/definitions.js';
import type { AccessControl, ServiceAddress } from '../../shared/ir/access-control.js';
import { shareStructure } from '../../shared/util/collections/share-structure.js';
import { messageOf, OperatorError } from '../../shared/util/errors.js';
import type { DecodedSections } from '../schema.js';
import { checkRe2Syntax } from '../../shared/formats/regex/metered-regex.js';

/** The sections of the configuration file that define controls. */
export type ControlSections = Partial<Pick<DecodedSections, ConfigOf<KnownControl>['section']>>;

/** Drops all other options, which do not affect controls. */
export function controlSections(options: ControlSections): ControlSections {
  return Object.fromEntries(
    configsOf(CONTROLS).map((config) => [config.section, entriesOf(options, config)]),
  );
}

/** The controls of the configuration file, by their key `section/name`. */
export type ConfiguredControls = ReadonlyMap<string, AccessControl>;

/** The names by which a class can refer to controls, as `section/name`. */
export function controlNames(sections: ControlSections): ReadonlySet<string> {
  return new Set(allEntries(sections, CONTROLS).map(({ key }) => key));
}

/** Describes the entries that are valid but have no effect. */
export function controlWarnings(sections: ControlSections): readonly string[] {
  return allEntries(sections, CONTROLS).flatMap(({ name, config, entry }) => {
    const warning = config.warning?.(entry);
    return warning === undefined ? [] : [`${config.section}.${name} ${warning}`];
  });
}

/** The files that controls read, such as lists of passwords or networks. */
export function controlFiles(sections: ControlSections): readonly string[] {
  const files = allEntries(sections, CONTROLS).flatMap(({ config, entry }) => config.files?.(entry) ?? []);
  return [...new Set(files.filter((file) => file !== undefined))];
}

/**
 * Builds the controls of the configuration file from the current content of their files. If a file is unusable, the
 * control keeps its value from `before`. A control without a previous value is omitted, so rules that use it fail
 * closed.
 */
export function readControls(
  sections: ControlSections,
  before: ConfiguredControls = new Map(),
  definitions: readonly ControlDefinition[] = CONTROLS,
): { readonly controls: ConfiguredControls; readonly problems: readonly string[] } {
  const problems: string[] = [];
  const controls = new Map<string, AccessControl>();
  for (const { key, name, config, entry } of allEntries(sections, definitions)) {
    const previous = before.get(key);
    const context = { key, name, sections, readFile, checkPattern: checkRe2Syntax, addressOf };
    try {
      controls.set(key, shareStructure(previous, config.build(entry, context)));
    } catch (error) {
      problems.push(`${key.replace('/', '.')}: ${messageOf(error)}`);
      if (previous) controls.set(key, previous);
    }
  }
  return { controls, problems };
}

interface Entry {
  readonly key: string;
  readonly name: string;
  readonly config: ConfigSection;
  readonly entry: unknown;
}

function allEntries(sections: ControlSections, definitions: readonly ControlDefinition[]): readonly Entry[] {
  return configsOf(definitions).flatMap((config) =>
    Object.entries(entriesOf(sections, config)).map(([name, entry]) => ({
      key: `${config.section}/${name}`,
      name,
      config,
      entry,
    })),
  );
}

function configsOf(definitions: readonly ControlDefinition[]): readonly ConfigSection[] {
  return definitions.flatMap(({ config }) => config ?? []);
}

function readFile(path: string): string {
  return decodeText(readFileSync(path));
}

function addressOf(service: ServiceSettings, key: string): ServiceAddress {
  if ('target' in service) throw new Error('a Service reference is not supported here; use a URL');
  return toOutsideAddress(service, key);
}

/** The controls of the configuration file. Throws ERR_CONFIG_INVALID when a file that they name cannot be used. */
export function readUsableControls(sections: ControlSections): ConfiguredControls {
  const { controls, problems } = readControls(sections);
  if (problems.length === 0) return controls;
  const list = problems.map((problem) => `\n  ${problem}`).join('');
  throw new OperatorError('ERR_CONFIG_INVALID', `the configuration is invalid:${list}`);
}
