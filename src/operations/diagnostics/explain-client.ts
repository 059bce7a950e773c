/** Applies the address and country rules of a rule to one client, with the tests that the workers use. */
import { describeLocation, locationFilterOf } from '../../controls/geoip/config.js';
import { addressFilterOf, closureOf, type IpAcl } from '../../controls/ip-acl/config.js';
import { locate } from '../../engine/pipeline/exchange/client-address/client-location.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import { type DetectableControl, isDetecting } from '../../shared/ir/denials.js';
import type { HttpRule } from '../../shared/ir/http.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { ClientVerdict } from '../management/api/routes.js';
import { shownOrigin } from './object-ids.js';

/** They differ behind a trusted proxy. */
interface Addresses {
  readonly client: string;
  readonly peer: string;
}

/** The verdicts of all such rules, in the order in which they run. A request ends at the first denial. */
export function clientVerdicts(
  configuration: ProxyConfiguration,
  { accessControls = [] }: HttpRule,
  addresses: Addresses,
  seesClient: (control: string) => boolean = () => true,
): readonly ClientVerdict[] {
  return accessControls
    .filter(seesClient)
    .flatMap((key) => configuration.accessControls.find((control) => control.key === key) ?? [])
    .flatMap((control) => verdictsOf(control, addresses));
}

function verdictsOf(control: AccessControl, { client, peer }: Addresses): readonly ClientVerdict[] {
  const allows = (acl: IpAcl): boolean => addressFilterOf(acl)(acl.source === 'peer' ? peer : client);
  if (control.type === 'ip-acl') return closureOf(control) ? [] : [verdictOf(control, allows(control))];
  if (control.type === 'geoip') {
    const located = locationFilterOf(control, locate)({ address: client });
    return [{ ...verdictOf(control, located.isAllowed), location: describeLocation(control, located) }];
  }
  if (control.type !== 'authentication') return [];
  return control.ways
    .filter((way) => way.type === 'ip-acl')
    .map((acl) => ({
      ...shownOrigin(acl.key),
      verdict: allows(acl) ? 'needs no credentials' : 'needs credentials',
    }));
}

function verdictOf(control: DetectableControl, isAllowed: boolean): ClientVerdict {
  const denial = isDetecting(control) ? 'would be denied' : 'denied';
  return { ...shownOrigin(control.key), verdict: isAllowed ? 'allowed' : denial };
}
