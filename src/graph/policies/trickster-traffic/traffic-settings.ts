import {
  ROUTE_FIELDS,
  type TricksterTrafficPolicy,
} from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import type { Scope } from '../../context.js';
import type { AuthenticationSettings } from './authentication/authentication-settings.js';
import { readAuthentication } from './authentication/read-authentication.js';
import { settingsOfBackends, type BackendSettings } from '../backends/backend-settings.js';
import { readErrorPages, type ErrorPageSettings } from './error-page-settings.js';
import { type NginxSettings, readNginxSettings } from './nginx-settings.js';
import { readServiceAddress, type ServiceSettings } from './service-address.js';
import { readIpAcl, type IpAclSettings } from './ip-acl-settings.js';
import type { SettingsReading } from './settings-reading.js';

type Spec = TricksterTrafficPolicy['spec'];

/** Fields that need resolving. All others apply as written, so a new one needs no code here. */
const RESOLVED_FIELDS = [
  'targetRefs',
  'ipACL',
  'authentication',
  'errorPages',
  'mirror',
  'nginx',
  'backends',
] as const;
const OWN_FIELDS: ReadonlySet<string> = new Set(
  ROUTE_FIELDS.filter((name) => !RESOLVED_FIELDS.some((one) => one === name)),
);

/** The settings of a policy, with all references resolved. An absent field sets nothing. */
export interface TrafficSettings extends Omit<Spec, (typeof RESOLVED_FIELDS)[number]> {
  readonly ipACL?: IpAclSettings;
  readonly authentication?: AuthenticationSettings;
  readonly backends?: BackendSettings;
  readonly errorPages?: readonly ErrorPageSettings[];
  readonly mirror?: MirrorSettings;
  readonly nginx?: NginxSettings;
}

export interface MirrorSettings extends Pick<NonNullable<Spec['mirror']>, 'host' | 'withoutBody'> {
  readonly address: ServiceSettings;
}

export function readTrafficSettings(
  { metadata: { namespace }, spec }: TricksterTrafficPolicy,
  scope: Scope,
): { readonly settings: TrafficSettings; readonly unresolved?: string } {
  const { ipACL, authentication, errorPages, mirror, nginx } = spec;
  const readings: readonly (SettingsReading<TrafficSettings> | undefined)[] = [
    nginx && as(readNginxSettings(nginx, scope), (settings) => ({ nginx: settings })),
    ipACL && as(readIpAcl(ipACL, namespace, scope), (settings) => ({ ipACL: settings })),
    authentication &&
      as(readAuthentication(authentication, namespace, scope), (settings) => ({ authentication: settings })),
    errorPages && as(readErrorPages(errorPages, namespace, scope), (pages) => ({ errorPages: pages })),
    mirror &&
      as(readServiceAddress(mirror, { field: 'spec.mirror', namespace }, scope), (address) => ({
        mirror: { ...mirror, address },
      })),
  ];
  let settings = ownSettings(spec);
  for (const reading of readings) {
    if (!reading) continue;
    if ('unresolved' in reading) return { settings: {}, unresolved: reading.unresolved };
    settings = { ...settings, ...reading.settings };
  }
  return { settings };
}

function ownSettings(spec: Spec): TrafficSettings {
  return {
    ...Object.fromEntries(Object.entries(spec).filter(([name]) => OWN_FIELDS.has(name))),
    ...(spec.backends && { backends: settingsOfBackends(spec.backends) }),
  };
}

function as<T>(
  reading: SettingsReading<T>,
  name: (settings: T) => TrafficSettings,
): SettingsReading<TrafficSettings> {
  return 'unresolved' in reading ? reading : { settings: name(reading.settings) };
}
