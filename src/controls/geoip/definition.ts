import { Type } from '@sinclair/typebox';

import { aboutField, detailed, type Message } from '../../shared/causes/problem-message.js';
import { atomicList, type Described } from '../../control-plane/apis/schema.js';
import { defined } from '../../shared/util/collections/collections.js';
import { inMode, isDetecting } from '../../shared/ir/denials.js';
import { defineControl, type References, resolvedField, Unresolved } from '../control-definition.js';
import { badNetworks, enforcementMode, errorStatus, header, networks } from '../schema-parts.js';
import { type GeoControl, type GeoRule, restricts } from './config.js';

const countries = (description: string) =>
  Type.Optional(
    atomicList(
      Type.String({ maxLength: 2, pattern: '^[A-Z]{2}$', form: 'an ISO 3166-1 code such as "DE"' }),
      { minItems: 1, maxItems: 256, description },
    ),
  );

const systems = (description: string) =>
  Type.Optional(
    atomicList(Type.Integer({ minimum: 1, maximum: 2 ** 32 - 1, format: 'int64' }), {
      minItems: 1,
      maxItems: 1024,
      description,
    }),
  );

const policySchema = Type.Optional(
  Type.Object(
    {
      allowCountries: countries('Countries to allow. With any allow list, a client must be in one of them.'),
      denyCountries: countries('Countries to deny, even if the client is in an allow list.'),
      allowASNs: systems('Autonomous systems to allow.'),
      denyASNs: systems('Autonomous systems to deny, even if the client is in an allow list.'),
      exceptAddresses: networks(
        256,
        'Client IPs and CIDRs that are allowed regardless of their location, such as the local network.',
      ),
      countryHeader: header('The request header that passes the country to the backend.'),
      asnHeader: header('The request header that passes the AS number to the backend.'),
      status: errorStatus('The status for denied requests. Defaults to 403.'),
      mode: enforcementMode(),
    },
    { description: 'Allows or denies requests by the country or autonomous system of the client IP.' },
  ),
);

type Spec = Described<typeof policySchema>;

interface Settings extends Pick<GeoControl, 'rules' | 'exceptAddresses' | 'status'> {
  /** In detect mode, the lists are here, and `rules` only set headers. */
  readonly detectingRules?: readonly GeoRule[];
}

/** Headers that frame or route a request. */
const RESERVED_HEADER =
  /^(host|content-length|transfer-encoding|connection|upgrade|te|authorization|cookie)$/i;

/** Allows or denies clients by their location. */
export const geoip = defineControl({
  stage: 'access',
  types: {
    geoip: {
      title: 'GeoIP',
      role: 'guard',
      // The cache adds the GeoIP values of a request to its key by itself.
      affectsCache: false,
      isSelfContained: ({ rules }) => rules.every((rule) => rule.header === undefined),
      protects: (control) => !isDetecting(control) && control.rules.some(restricts),
      weakens: allowsMore,
    },
  },
  policy: resolvedField({
    field: 'geoIP',
    schema: policySchema,
    publicFields: [/^geoIP\./],
    problems: ({ exceptAddresses = [] }) => badNetworks('spec.geoIP.exceptAddresses', exceptAddresses),
    warning: warningOf,
    checksAddress: (spec) => rulesOf(spec).some(restricts),
    detectMode: {
      // The backend trusts the headers, so they are set even if the lists are invalid.
      remainder: ({ countryHeader, asnHeader }) =>
        (countryHeader ?? asnHeader) === undefined ? undefined : defined({ countryHeader, asnHeader }),
    },
    resolve: resolveGeo,
    build: ({ detectingRules, ...settings }, { id }) => {
      const control: GeoControl = { key: `geoip/${id}`, type: 'geoip', ...settings };
      if (!detectingRules) return [control];
      const detecting = inMode('detect', { ...control, rules: detectingRules });
      return [detecting, control].filter(({ rules }) => rules.length > 0);
    },
  }),
});

function warningOf(spec: Spec): Message | undefined {
  if (rulesOf(spec).length === 0)
    return aboutField('spec.geoIP', 'has no effect: list countries or ASNs, or name a header');
  const isUk = [...(spec.allowCountries ?? []), ...(spec.denyCountries ?? [])].includes('UK');
  return isUk
    ? aboutField('spec.geoIP', 'lists UK, which matches no client: the code of the United Kingdom is GB')
    : undefined;
}

function rulesOf(spec: Spec): readonly GeoRule[] {
  const { allowCountries = [], denyCountries = [], allowASNs = [], denyASNs = [] } = spec;
  const named = (name: string | undefined) => (name === undefined ? {} : { header: name });
  const rules: readonly GeoRule[] = [
    { database: 'country', allow: allowCountries, deny: denyCountries, ...named(spec.countryHeader) },
    { database: 'asn', allow: allowASNs.map(String), deny: denyASNs.map(String), ...named(spec.asnHeader) },
  ];
  return rules.filter((rule) => restricts(rule) || rule.header !== undefined);
}

/** Without its database, a header is still removed from requests, because the backend trusts it. */
function resolveGeo(spec: Spec, references: References): Settings {
  const rules = rulesOf(spec);
  for (const rule of rules) {
    if (RESERVED_HEADER.test(rule.header ?? ''))
      throw new Unresolved(
        aboutField(`spec.geoIP.${rule.database}Header`, `must not be ${rule.header ?? ''}`),
      );
    if (references.geoDatabases.includes(rule.database)) continue;
    const problem = aboutField(
      'spec.geoIP',
      `needs geoip.${rule.database}_database in the gateway's configuration file`,
    );
    if (restricts(rule) && spec.mode !== 'detect') throw new Unresolved(problem);
    references.reportUnresolved(detailed(problem, { effect: 'ignored' }));
  }
  const { exceptAddresses, status = 403 } = spec;
  const settings = { rules, ...(exceptAddresses && { exceptAddresses }), status };
  return spec.mode === 'detect' ? { ...settings, ...splitForDetection(rules, references) } : settings;
}

/** The backend trusts the headers, so they are set in detect mode too. Lists that lack a database are left out. */
function splitForDetection(
  rules: readonly GeoRule[],
  { geoDatabases }: References,
): Pick<Settings, 'rules' | 'detectingRules'> {
  const lists = rules.filter(restricts).map(({ database, allow, deny }) => ({ database, allow, deny }));
  return {
    rules: rules
      .filter((rule) => rule.header !== undefined)
      .map((rule) => ({ ...rule, allow: [], deny: [] })),
    detectingRules: lists.every(({ database }) => geoDatabases.includes(database)) ? lists : [],
  };
}

function allowsMore(before: GeoControl, after: GeoControl): boolean {
  const listed = ({ rules }: GeoControl, list: 'allow' | 'deny'): ReadonlySet<string> =>
    new Set(rules.flatMap((rule) => rule[list]));
  const allowed = listed(before, 'allow');
  const allowedNow = listed(after, 'allow');
  const isWider =
    allowed.size > 0 && (allowedNow.size === 0 || [...allowedNow].some((one) => !allowed.has(one)));
  const deniedNow = listed(after, 'deny');
  const exceptsMore = (after.exceptAddresses ?? []).some(
    (network) => before.exceptAddresses?.includes(network) !== true,
  );
  return isWider || exceptsMore || [...listed(before, 'deny')].some((one) => !deniedNow.has(one));
}
