import { readFileSync } from 'node:fs';

import { decodeText } from '../../files/decode-text.js';
import type { AccessControl, ErrorPageSet, IpAcl } from '../../ir/access-control.js';
import { toIpAcl } from '../../translation/controls/ip-acl.js';
import { toRateLimit } from '../../translation/controls/rate-limit.js';
import { toResponseRate } from '../../translation/controls/response-rate.js';
import { messageOf } from '../../util/errors.js';
import { parseNetworkList } from '../../formats/network/network-list.js';
import { shareStructure } from '../../util/collections/share-structure.js';
import type { DecodedSections } from '../schema.js';
import type { ErrorPageOptions } from '../sections/error-pages.js';
import type { IpAclOptions } from '../sections/ip-acls.js';
import { authenticatorFiles, readAuthenticator } from './read-authenticator.js';
import { readRewriter } from './read-rewriter.js';
import { readRule } from './read-rule.js';

/** Sections of the configuration file that make controls. */
export type ControlSections = Pick<
  DecodedSections,
  'ipAcls' | 'rateLimiters' | 'responseRates' | 'authenticators' | 'errorPages' | 'requestRewriters' | 'rules'
>;

/** Nothing else of the options changes what controls are. */
export function controlSections(options: ControlSections): ControlSections {
  const { ipAcls, rateLimiters, responseRates, authenticators, errorPages, requestRewriters, rules } =
    options;
  return { ipAcls, rateLimiters, responseRates, authenticators, errorPages, requestRewriters, rules };
}

/** By key, `section/name`. */
export type ConfiguredControls = ReadonlyMap<string, AccessControl>;

/** Names that a class can give, as `section/name`. */
export function controlNames(sections: ControlSections): ReadonlySet<string> {
  return new Set(makersOf(sections).map(([key]) => key));
}

/** Files whose content is part of controls. */
export function controlFiles({ ipAcls, authenticators, errorPages }: ControlSections): readonly string[] {
  const files = [
    ...Object.values(ipAcls).flatMap(({ allowFile, denyFile }) => [allowFile, denyFile]),
    ...Object.values(authenticators).flatMap(authenticatorFiles),
    ...Object.values(errorPages).flatMap((pages) => Object.values(pages).map(({ file }) => file)),
  ];
  return [...new Set(files.filter((file) => file !== undefined))];
}

/**
 * The controls of the configuration file, with the current content of their files. If a file is unusable, the
 * control keeps its value from `before`. A control without a previous value is omitted, so its users fail
 * closed.
 */
export function readControls(
  sections: ControlSections,
  before: ConfiguredControls = new Map(),
): { readonly controls: ConfiguredControls; readonly problems: readonly string[] } {
  const problems: string[] = [];
  const controls = new Map<string, AccessControl>();
  for (const [key, make] of makersOf(sections)) {
    const known = before.get(key);
    try {
      controls.set(key, shareStructure(known, make()));
    } catch (error) {
      problems.push(`${key.replace('/', '.')}: ${messageOf(error)}`);
      if (known) controls.set(key, known);
    }
  }
  return { controls, problems };
}

type Maker = readonly [key: string, make: () => AccessControl];

function makersOf(sections: ControlSections): readonly Maker[] {
  const { ipAcls, rateLimiters, responseRates, authenticators, errorPages, requestRewriters, rules } =
    sections;
  return [
    ...eachOf('ip_acls', ipAcls, readIpAcl),
    ...eachOf('rate_limiters', rateLimiters, (key, input, name) => toRateLimit(key, name, input)),
    ...eachOf('response_rates', responseRates, toResponseRate),
    ...eachOf('authenticators', authenticators, readAuthenticator),
    ...eachOf('error_pages', errorPages, readErrorPages),
    ...eachOf('request_rewriters', requestRewriters, (key, instructions) =>
      readRewriter(key, instructions, requestRewriters),
    ),
    ...eachOf('rules', rules, (key, options) => readRule(key, options, requestRewriters)),
  ];
}

function eachOf<T>(
  section: string,
  entries: Readonly<Record<string, T>>,
  make: (key: string, options: T, name: string) => AccessControl,
): readonly Maker[] {
  return Object.entries(entries).map(([name, options]): Maker => {
    const key = `${section}/${name}`;
    return [key, () => make(key, options, name)];
  });
}

function readIpAcl(key: string, { allowFile, denyFile, ...options }: IpAclOptions): IpAcl {
  const { allow, deny = [] } = options;
  return toIpAcl(key, {
    ...options,
    allow: allowFile === undefined ? allow : [...(allow ?? []), ...networksOf(allowFile)],
    deny: [...deny, ...networksOf(denyFile)],
  });
}

function readErrorPages(key: string, pages: Readonly<Record<string, ErrorPageOptions>>): ErrorPageSet {
  return {
    key,
    type: 'error-pages',
    pages: Object.entries(pages).map(([status, { file, body = '', ...page }]) => ({
      ...page,
      statuses: [status],
      body: file === undefined ? body : decodeText(readFileSync(file)),
    })),
  };
}

function networksOf(file: string | undefined): readonly string[] {
  if (file === undefined) return [];
  const read = parseNetworkList(decodeText(readFileSync(file)));
  if ('problem' in read) throw new Error(`${file}: ${read.problem}`);
  return read.networks;
}
