/** Converts the ordered rules of a SecurityPolicy's `authorization`, in which the first match decides. */

import { BlockList, isIPv6 } from 'node:net';

import { isNetwork } from '../../../shared/formats/network/network-list.js';
import type { AddressRule } from '../../../shared/ir/snippet.js';
import { escapeRegex } from '../../../shared/util/text/format-text.js';
import { nonEmpty } from '../conversion.js';
import type { SpecReader } from '../spec-reader.js';

/** What the token of one provider must contain. */
export interface TokenRequirement {
  readonly provider: string | undefined;
  readonly requiredClaims:
    readonly { readonly claim: string | undefined; readonly values: readonly string[] }[] | undefined;
  readonly requiredScopes: readonly string[] | undefined;
}

const EVERYONE = ['0.0.0.0/0', '::/0'];

/** Adds address lists and header rules. Returns the requirement on tokens, which the caller must enforce. */
export function convertAuthorization(authorization: SpecReader): TokenRequirement | undefined {
  const allowsByDefault = isAllow(authorization, 'defaultAction');
  const rules = authorization.children('rules');
  const addresses: AddressRule[] = [];
  let token: TokenRequirement | undefined;
  for (const rule of rules) {
    rule.skip('name');
    const allows = isAllow(rule, 'action');
    const principal = rule.section('principal');
    const networks = networksOf(rule, principal);
    // Our controls all apply, so a rule has an equivalent only if no earlier rule lets requests past it.
    const isUnavoidable = addresses.every((earlier) => !earlier.allows);
    const isOnlyWayIn = isUnavoidable && allows && !allowsByDefault && rule === rules.at(-1);
    if (isOnlyWayIn && principal.has('jwt')) token = requirementOf(principal.section('jwt'));
    else if (isUnavoidable && !allows) denyHeader(principal);
    const matched = token ? (nonEmpty(networks) ?? EVERYONE) : networks;
    addresses.push(...matched.map((network) => ({ network, allows })));
  }
  addAddressList(authorization, addresses, allowsByDefault);
  return token;
}

function networksOf(rule: SpecReader, principal: SpecReader): readonly string[] {
  const networks = principal.texts('clientCIDRs');
  if (networks.length === 0 && !principal.has('jwt') && !principal.has('headers'))
    rule.reject('', 'is converted only with clientCIDRs, jwt or headers');
  if (networks.every(isNetwork)) return networks;
  principal.reject('clientCIDRs', 'must be a list of CIDRs');
  return [];
}

function isAllow(reader: SpecReader, key: string): boolean {
  const action = reader.text(key) ?? 'Deny';
  if (action !== 'Allow' && action !== 'Deny') reader.reject(key, 'must be Allow or Deny');
  return action === 'Allow';
}

/**
 * In an ipACL the most specific network decides. Once the networks that an earlier rule covers are removed, a later
 * network can only be wider than an earlier one that it overlaps, so the first match is also the most specific.
 */
function addAddressList(reader: SpecReader, rules: readonly AddressRule[], allowsByDefault: boolean): void {
  const reachable = rules.filter(
    ({ network }, index) => !rules.slice(0, index).some((earlier) => contains(earlier.network, network)),
  );
  const listOf = (allows: boolean) =>
    nonEmpty(reachable.filter((rule) => rule.allows === allows).map(({ network }) => network));
  const allow = listOf(true);
  const deny = listOf(false);
  const allowsAll = allowsByDefault || EVERYONE.every((all) => allow?.includes(all));
  if (allowsAll && !deny) return;
  reader.addPolicy({ ipACL: { allow, deny, default: allowsByDefault ? 'allow' : 'deny' } });
}

function contains(outer: string, inner: string): boolean {
  const wide = split(outer);
  const narrow = split(inner);
  if (wide.family !== narrow.family || wide.length > narrow.length) return false;
  const list = new BlockList();
  list.addSubnet(wide.address, wide.length, wide.family);
  return list.check(narrow.address, narrow.family);
}

function split(network: string): { address: string; length: number; family: 'ipv4' | 'ipv6' } {
  const [address = '', length] = network.split('/');
  const isV6 = isIPv6(address);
  return { address, length: Number(length ?? (isV6 ? 128 : 32)), family: isV6 ? 'ipv6' : 'ipv4' };
}

function denyHeader(principal: SpecReader): void {
  if (!principal.has('headers') || principal.has('clientCIDRs')) return;
  const headers = principal.children('headers');
  const denyHeaders = headers.map((header) => ({
    name: header.text('name'),
    patterns: header.texts('values').map(escapeRegex),
  }));
  if (headers.length === 1) principal.addPolicy({ denyHeaders });
  else principal.reject('headers', 'is converted only with one header');
}

function requirementOf(jwt: SpecReader): TokenRequirement {
  const claims = jwt.children('claims');
  return {
    provider: jwt.text('provider'),
    requiredClaims: nonEmpty(
      claims.map((claim) => {
        claim.skip('valueType');
        const values = claim.texts('values');
        // Here, a claim without values would accept any value.
        if (values.length === 0) claim.reject('values', 'must not be empty');
        return { claim: claim.text('name'), values };
      }),
    ),
    requiredScopes: nonEmpty(jwt.texts('scopes')),
  };
}
