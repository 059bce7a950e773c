import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import { parseNetworkList } from '../../../formats/network/network-list.js';
import type { Scope } from '../../context.js';
import { describeAbsent } from '../../references/absence.js';
import type { SettingsReading } from './settings-reading.js';

type IpAclSpec = NonNullable<TricksterTrafficPolicy['spec']['ipACL']>;

/** `spec.ipACL` with the networks of the ConfigMaps that it names. */
export type IpAclSettings = Omit<IpAclSpec, 'allowFrom' | 'denyFrom'>;

export function readIpAcl(
  { allowFrom, denyFrom, ...spec }: IpAclSpec,
  namespace: string,
  scope: Scope,
): SettingsReading<IpAclSettings> {
  const allowed = networksOf('allow', allowFrom, namespace, scope);
  const denied = networksOf('deny', denyFrom, namespace, scope);
  if ('unresolved' in allowed) return allowed;
  if ('unresolved' in denied) return denied;
  return {
    settings: {
      ...spec,
      ...joined('allow', spec.allow, allowed.settings),
      ...joined('deny', spec.deny, denied.settings),
    },
  };
}

type Networks = readonly string[] | undefined;

/** An empty list is still a list: an empty allow list denies every client. */
function joined(name: 'allow' | 'deny', own: Networks, named: Networks): IpAclSettings {
  return own || named ? { [name]: [...(own ?? []), ...(named ?? [])] } : {};
}

function networksOf(
  list: 'allow' | 'deny',
  source: IpAclSpec['allowFrom'],
  namespace: string,
  { lookup }: Scope,
): SettingsReading<Networks> {
  if (!source) return { settings: undefined };
  const { name, key } = source;
  const field = `spec.ipACL.${list}From`;
  const configMap = lookup.find('configMaps', `${namespace}/${name}`);
  if (!configMap) return { unresolved: describeAbsent('ConfigMap', `${namespace}/${name}`, ` in ${field}`) };
  const text = configMap.data?.[key];
  if (text === undefined) return { unresolved: `${field}: ConfigMap ${namespace}/${name} has no key ${key}` };
  const read = parseNetworkList(text);
  return 'problem' in read
    ? { unresolved: `${field}: ConfigMap ${namespace}/${name}, key ${key}: ${read.problem}` }
    : { settings: read.networks };
}
