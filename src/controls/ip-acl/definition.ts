import { Type } from '@sinclair/typebox';

import { problemWhen } from '../../control-plane/apis/rules/rule.js';
import { aboutField, atField, type Message } from '../../shared/causes/problem-message.js';
import { type Described, objectName, oneOf } from '../../control-plane/apis/schema.js';
import { formatIp, parseIpRange } from '../../shared/formats/network/ip-range.js';
import { parseNetworkList } from '../../shared/formats/network/network-list.js';
import { list, optional, section, value } from '../../shared/formats/options/fields.js';
import {
  integerWithin,
  oneOf as readOneOf,
  readAddressRange,
  readName,
} from '../../shared/formats/options/readers.js';
import { inMode, isDetecting } from '../../shared/ir/denials.js';
import { defined } from '../../shared/util/collections/collections.js';
import { isRecord } from '../../shared/util/is-record.js';
import {
  type ConfigContext,
  configSection,
  defineControl,
  type References,
  resolvedField,
  Unresolved,
} from '../control-definition.js';
import { badNetworks, enforcementMode, errorStatus, networks } from '../schema-parts.js';
import { addressFilterOf, type IpAcl } from './config.js';

/** The settings of an IP ACL, from a policy or from the configuration file. */
type IpAclInput = {
  readonly [K in keyof Omit<IpAcl, 'key' | 'type' | 'isDetecting'>]?: IpAcl[K] | undefined;
} & { readonly mode?: 'block' | 'detect' | undefined };

const IP_ACL_DEFAULTS = {
  match: 'longest',
  source: 'client_ip',
  action: 'reject',
  status: 403,
} as const;

/** An allow list, even an empty one, denies unlisted addresses by default. */
export function toIpAcl(key: string, input: IpAclInput): IpAcl {
  const {
    allow,
    deny = [],
    match,
    source,
    action,
    status,
    closedBy,
  } = { ...IP_ACL_DEFAULTS, ...defined(input) };
  const otherwise = input.default ?? (allow ? 'deny' : 'allow');
  return inMode<IpAcl>(input.mode, {
    key,
    type: 'ip-acl',
    allow: allow ?? [],
    deny,
    match,
    default: otherwise,
    source,
    action,
    status,
    ...(closedBy !== undefined && { closedBy }),
  });
}

const DENIES_NOBODY =
  'allows every client: list networks in deny, or list them in allow without default: allow';

/** A template that left its list blank must not admit everyone. */
function isIncomplete(
  { allow, deny, default: otherwise }: IpAclInput,
  ...sources: readonly unknown[]
): boolean {
  return [allow, deny, otherwise, ...sources].every((part) => part === undefined);
}

const EVERY_ADDRESS = ['0.0.0.0/0', '::/0'];

/** A deny list in a file or ConfigMap counts even while it is empty. */
function deniesNobody(input: IpAclInput, allowSource: unknown, denySource: unknown): boolean {
  const acl = toIpAcl('', { ...input, ...(allowSource !== undefined && { allow: [] }) });
  const allowsAll =
    acl.default === 'allow' || EVERY_ADDRESS.every((network) => input.allow?.includes(network));
  return allowsAll && acl.deny.length === 0 && denySource === undefined;
}

const networksFrom = (description: string) =>
  Type.Optional(
    Type.Object(
      {
        name: objectName(),
        key: Type.String({
          default: 'networks',
          minLength: 1,
          maxLength: 253,
          description: 'The key with one IP address or CIDR per line. # starts a comment.',
        }),
      },
      { description },
    ),
  );

const policySchema = Type.Optional(
  Type.Object(
    {
      allow: networks(1024, 'IP addresses and CIDRs to allow.'),
      deny: networks(1024, 'IP addresses and CIDRs to deny.'),
      allowFrom: networksFrom('Reads the list from a ConfigMap in the same namespace.'),
      denyFrom: networksFrom('Reads the list from a ConfigMap in the same namespace.'),
      match: Type.Optional(
        oneOf(['longest', 'ordered'], {
          description:
            'Which entry decides if several match: the most specific (longest, the default), or any deny before any allow (ordered).',
        }),
      ),
      default: Type.Optional(
        oneOf(['allow', 'deny'], {
          description:
            'The action for unlisted addresses. Defaults to deny if there is an allow list, and to allow otherwise.',
        }),
      ),
      source: Type.Optional(
        oneOf(['client_ip', 'peer'], {
          description:
            "The address to check: the client IP behind trusted proxies (client_ip, the default) or the connection's peer (peer).",
        }),
      ),
      status: errorStatus('The status for denied requests. Defaults to 403.'),
      mode: enforcementMode(),
    },
    { description: 'Allows or denies requests by IP address. It must have a list or default.' },
  ),
);

/** An access list. The files that it names are read by their watcher. */
interface IpAclOptions extends IpAclInput {
  readonly allowFile?: string;
  readonly denyFile?: string;
}

const ranges = (meaning: string) =>
  Type.Optional(list(value(readAddressRange, { meaning: '' }), { meaning }));

const ipAclSection = section(
  {
    allow: ranges('IP addresses and CIDRs to allow.'),
    deny: ranges('IP addresses and CIDRs to deny.'),
    allow_file: optional(
      readName,
      'A file with one IP address or CIDR per line; `#` starts a comment. Reloaded when it changes.',
    ),
    deny_file: optional(readName, 'A deny list in the same format as `allow_file`.'),
    match: value(readOneOf(['longest', 'ordered']), {
      default: IP_ACL_DEFAULTS.match,
      meaning:
        'Which entry decides if several match: the most specific (`longest`), or any deny before any allow (`ordered`).',
    }),
    default: Type.Optional(
      value(readOneOf(['allow', 'deny']), {
        otherwise: '`deny` if there is an allow list, otherwise `allow`',
        meaning: 'The action for unlisted addresses.',
      }),
    ),
    source: value(readOneOf(['client_ip', 'peer']), {
      default: IP_ACL_DEFAULTS.source,
      meaning:
        "The address to check: the client IP behind `trusted_proxies` (`client_ip`) or the connection's peer (`peer`).",
    }),
    action: value(readOneOf(['reject', 'drop']), {
      default: IP_ACL_DEFAULTS.action,
      meaning: '`reject` responds with `status`. `drop` closes the connection without a response.',
    }),
    status: value(integerWithin(400, 599), {
      default: IP_ACL_DEFAULTS.status,
      meaning: 'The status for denied requests.',
    }),
  },
  ({ allow_file: allowFile, deny_file: denyFile, ...given }): IpAclOptions => ({
    ...given,
    ...defined({ allowFile, denyFile }),
  }),
);

/** Allows or denies clients by IP address. */
export const ipAcl = defineControl({
  stage: 'access',
  types: {
    'ip-acl': {
      title: 'IP ACL',
      nameOf: ({ closedBy }) => (closedBy === undefined ? 'IP ACL' : `Closed by ${closedBy}`),
      role: 'check',
      affectsCache: false,
      isSelfContained: () => true,
      protects: (acl) => !isDetecting(acl),
      weakens: allowsMore,
    },
  },
  policy: resolvedField({
    field: 'ipACL',
    schema: policySchema,
    publicFields: [/^ipACL\./],
    *problems(spec) {
      const { allow = [], deny = [], allowFrom, denyFrom } = spec;
      yield* problemWhen(
        isIncomplete(spec, allowFrom, denyFrom),
        'spec.ipACL',
        'must have allow, deny, allowFrom, denyFrom or default',
      );
      yield* badNetworks('spec.ipACL.allow', allow);
      yield* badNetworks('spec.ipACL.deny', deny);
    },
    warning: warningOf,
    detectMode: {},
    checksAddress: () => true,
    resolve: resolveIpAcl,
    build: (settings, { id }) => [toIpAcl(`ip-acl/${id}`, settings)],
  }),
  config: configSection({
    section: 'ip_acls',
    entry: ipAclSection,
    parameter: {
      name: 'ip_acl_name',
      field: 'ipAclName',
      meaning: 'The [IP ACL](../guides/class-controls.md) for all routes of the class.',
    },
    files: ({ allowFile, denyFile }) => [allowFile, denyFile],
    warning: (entry) => (deniesNobody(entry, entry.allowFile, entry.denyFile) ? DENIES_NOBODY : undefined),
    build: readIpAcl,
  }),
});

function warningOf(spec: Described<typeof policySchema>, policy: object): Message | undefined {
  if (deniesNobody(spec, spec.allowFrom, spec.denyFrom)) return aboutField('spec.ipACL', DENIES_NOBODY);
  const authentication: unknown = Reflect.get(policy, 'authentication');
  return spec.mode === 'detect' && isRecord(authentication) && authentication['satisfy'] === 'any'
    ? aboutField('spec.ipACL', 'is in detect mode, so no address replaces credentials under satisfy: any')
    : undefined;
}

function readIpAcl(
  { allowFile, denyFile, ...options }: IpAclOptions,
  { key, readFile }: ConfigContext,
): IpAcl {
  if (isIncomplete(options, allowFile, denyFile))
    throw new Error('must have allow, deny, allow_file, deny_file or default');
  const networksOf = (file: string | undefined): readonly string[] => {
    if (file === undefined) return [];
    const read = parseNetworkList(readFile(file));
    if ('problem' in read) throw new Error(`${file}: ${read.problem}`);
    return read.networks;
  };
  const { allow, deny = [] } = options;
  return toIpAcl(key, {
    ...options,
    allow: allowFile === undefined ? allow : [...(allow ?? []), ...networksOf(allowFile)],
    deny: [...deny, ...networksOf(denyFile)],
  });
}

/** Adds the networks of the ConfigMaps to the lists. An empty list is still a list: it allows no client. */
function resolveIpAcl(
  { allowFrom, denyFrom, ...spec }: Described<typeof policySchema>,
  references: References,
): IpAclInput {
  const joined = (list: 'allow' | 'deny', source: typeof allowFrom): IpAclInput => {
    if (!source) return {};
    const field = `spec.ipACL.${list}From`;
    const read = parseNetworkList(references.value('ConfigMap', source, field));
    if ('problem' in read)
      throw new Unresolved(
        atField(
          field,
          `ConfigMap ${references.namespace}/${source.name}, key ${source.key}: ${read.problem}`,
        ),
      );
    return { [list]: [...(spec[list] ?? []), ...read.networks] };
  };
  return { ...spec, ...joined('allow', allowFrom), ...joined('deny', denyFrom) };
}

/** The verdict changes only at the ends of networks, so it is enough to test the addresses around them. */
export function allowsMore(before: IpAcl, after: IpAcl): boolean | undefined {
  if (before.source !== after.source) return undefined;
  const networksOfBoth = [before, after]
    .flatMap(({ allow, deny }) => [...allow, ...deny])
    .concat('0.0.0.0/0', '::/0')
    .flatMap((network) => parseIpRange(network) ?? []);
  const wasAllowed = addressFilterOf(before);
  const isAllowed = addressFilterOf(after);
  return networksOfBoth.some(({ version, first, last }) =>
    [first - 1n, first, last, last + 1n]
      .filter((number) => number >= 0n && number < 1n << (version === 4 ? 32n : 128n))
      .map((number) => formatIp({ version, value: number }))
      .some((address) => isAllowed(address) && !wasAllowed(address)),
  );
}
