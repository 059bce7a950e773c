/** Turns what a firewall observed in detect mode into a policy that blocks. `tune-waf` and the dashboard share it. */
import { DEFAULT_METHODS, type WafCause, type WafObservation } from '../../../../shared/ir/waf-finding.js';
import { type Hit, proposeExclusions } from './propose-exclusions.js';
import { countClients, groupsOf, type ObservedFirewall, type TuningData } from './tuning-data.js';

export const DEFAULT_MIN_CLIENTS = 3;

/** A value for a setting, or an item that is added to its list. */
export interface Change {
  readonly setting: string;
  readonly value: unknown;
  readonly clients: number;
  readonly givesUp: string;
}

export interface Proposal {
  readonly firewall: ObservedFirewall;
  readonly changes: readonly Change[];
  /** What block mode will refuse, most clients first. */
  readonly refused: readonly { readonly what: string; readonly clients: number }[];
  /** Clients whose requests were ignored. */
  readonly scanners: number;
}

const [METHOD_RULE, CONTENT_TYPE_RULE, SCANNER_RULES] = [911_100, 920_420, 913];
/** A client with so many different findings that ended in an error is probing. */
const FAILURES_OF_SCANNER = 10;
const MAX_EXCLUSIONS = 256;
const MIB = 1024 * 1024;
/** Inspecting more than this takes longer than the default deadline. */
const MAX_PROPOSED_BYTES = { maxBodySize: 4 * MIB, maxUploadSize: 16 * MIB };

/** A policy's own rules and the rules for malformed bodies are never turned off. */
const isOfRuleSet = ({ rule }: WafCause): boolean => rule >= 900_000 && rule < 1_000_000;

export function proposePolicies(
  { firewalls, observations }: TuningData,
  minClients: number,
): readonly Proposal[] {
  const scanners = findScanners(observations);
  return firewalls.map((firewall) => {
    const own = observations.filter(({ policy }) => policy === firewall.policy);
    const usable = own.filter(({ client, hasFailed }) => !hasFailed && !scanners.has(client));
    return {
      firewall,
      ...proposeChanges(firewall, usable, minClients),
      scanners: countClients(own.filter(({ client }) => scanners.has(client))),
    };
  });
}

function findScanners(observations: readonly WafObservation[]): ReadonlySet<string> {
  const isScanner = (ofClient: readonly WafObservation[]): boolean =>
    ofClient.filter(({ hasFailed }) => hasFailed).length >= FAILURES_OF_SCANNER ||
    ofClient.some(({ causes }) => causes.some(({ rule }) => Math.floor(rule / 1000) === SCANNER_RULES));
  return new Set(
    groupsOf(observations, ({ client }) => client)
      .filter(isScanner)
      .map(([{ client }]) => client),
  );
}

function proposeChanges(
  { settings }: ObservedFirewall,
  observations: readonly WafObservation[],
  quorum: number,
): Pick<Proposal, 'changes' | 'refused'> {
  const changes: Change[] = [];
  const refused: (readonly [what: string, clients: number])[] = [];
  for (const [rule, setting, key, title, present] of [
    [METHOD_RULE, 'allowedMethods', 'method', 'the method', settings.allowedMethods ?? DEFAULT_METHODS],
    [
      CONTENT_TYPE_RULE,
      'additionalContentTypes',
      'mediaType',
      'the content type',
      settings.additionalContentTypes ?? [],
    ],
  ] as const) {
    const matched = observations.filter(({ causes }) => causes.some((cause) => cause.rule === rule));
    for (const group of groupsOf(matched, (one) => one[key])) {
      const [value, clients] = [group[0][key], countClients(group)];
      if (present.some((one) => one === value)) continue;
      const unparsed = key === 'mediaType' ? '; few rules inspect such a body' : '';
      if (value === undefined || clients < quorum)
        refused.push([`${title} ${value ?? 'with an unusual name'}`, clients]);
      else
        changes.push({
          setting,
          value,
          clients,
          givesUp: `refusing ${title} ${value} on every path${unparsed}`,
        });
    }
  }
  const sizes = proposeSizes(observations, quorum);
  const exclusions = exclusionChanges(observations, quorum, settings.exclusions ?? []);
  return {
    changes: [...changes, ...sizes.changes, ...exclusions.changes],
    refused: [
      ...refused.map(([what, clients]) => ({ what, clients })),
      ...sizes.refused,
      ...exclusions.refused,
    ].sort((a, b) => b.clients - a.clients),
  };
}

const quantityOf = (bytes: number): string =>
  bytes >= MIB ? `${bytes / MIB}Mi` : `${Math.ceil(bytes / 1024)}Ki`;

/** Each limit becomes twice the size that a quorum has reached. */
function proposeSizes(
  observations: readonly WafObservation[],
  quorum: number,
): Pick<Proposal, 'changes' | 'refused'> {
  const [changes, refused] = [new Array<Change>(), new Array<Proposal['refused'][number]>()];
  for (const setting of ['maxBodySize', 'maxUploadSize'] as const) {
    const sizes = groupsOf(
      observations.filter(({ oversize }) => oversize?.[0] === setting),
      ({ client }) => client,
    ).map((ofClient) => Math.max(...ofClient.map(({ oversize }) => oversize?.[1] ?? 0)));
    const limit = 2 * (sizes.sort((a, b) => b - a)[quorum - 1] ?? 0);
    const clients = sizes.length;
    if (limit > MAX_PROPOSED_BYTES[setting]) {
      const [value, what] = setting === 'maxBodySize' ? ['all', 'any body'] : ['uploads', 'an upload'];
      const givesUp = `inspecting more than the beginning of ${what} above its limit`;
      if (!changes.some((one) => one.setting === 'partialInspection'))
        changes.push({ setting: 'partialInspection', value, clients, givesUp });
      continue;
    }
    const value = quantityOf(limit);
    if (limit > 0)
      changes.push({ setting, value, clients, givesUp: `CPU time and memory for bodies of up to ${value}` });
    const above = sizes.filter((bytes) => bytes > limit).length;
    if (above > 0) refused.push({ what: `bodies above ${setting}`, clients: above });
  }
  return { changes, refused };
}

function exclusionChanges(
  observations: readonly WafObservation[],
  quorum: number,
  present: readonly object[],
): Pick<Proposal, 'changes' | 'refused'> {
  const hits = observations.flatMap(({ client, causes, target: { host, path } = { host: '', path: '' } }) =>
    causes
      .filter(({ rule }) => rule !== METHOD_RULE && rule !== CONTENT_TYPE_RULE)
      .map((cause): Hit => ({ ...cause, client, host, path })),
  );
  const isExcludable = (hit: Hit): boolean => hit.host !== '' && isOfRuleSet(hit);
  const printed = (value: object): string =>
    JSON.stringify(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
  const known = new Set(present.map(printed));
  const { proposed, uncovered } = proposeExclusions(hits.filter(isExcludable), quorum);
  const added = proposed
    .filter(({ value }) => !known.has(printed(value)))
    .sort((a, b) => b.clients - a.clients);
  const withoutRoom = added.splice(Math.max(0, MAX_EXCLUSIONS - present.length)).flatMap((one) => one.hits);
  const left = [...hits.filter((hit) => !isExcludable(hit)), ...uncovered, ...withoutRoom];
  const describe = ({ rule, field, host, path }: Hit): string =>
    `rule ${rule}${field ? ` in ${field[1]}` : ''} on ${host === '' ? 'a path that no exclusion can cover' : host + path}`;
  return {
    changes: added.map(({ value, clients, givesUp }) => ({ setting: 'exclusions', value, clients, givesUp })),
    refused: groupsOf(left, describe).map((group) => ({
      what: describe(group[0]),
      clients: countClients(group),
    })),
  };
}
