/**
 * Orders the controls of one owner's policies by what they do, so that it does not matter which policy has a control.
 * `orderSteps` gives each owner its turn.
 */
import { identityHeadersOfLogin, lastMethodOf } from '../../controls/authentication/definition.js';
import { CONTROLS } from '../../controls/definitions.js';
import { isSameName } from '../../shared/formats/http/header-names.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import {
  authenticates,
  isLessTrusted,
  isTricksterFilter,
  type RuleControl,
} from '../../shared/ir/request-order.js';
import { sortedByRank } from '../../shared/util/collections/sorted-by-rank.js';
import type { TricksterTrafficNode } from '../graph/policies/trickster-traffic/trickster-traffic-node.js';

export interface PolicyStep {
  readonly step: RuleControl;
  readonly control: AccessControl;
  readonly policy: TricksterTrafficNode;
}

const POSITIONS = new Map(
  CONTROLS.flatMap(({ types }, position) => Object.keys(types).map((type) => [type, position] as const)),
);
const AFTER_LOGINS = (POSITIONS.get('authentication') ?? 0) + 0.5;

/** They slow down password guessing only if they precede the logins. */
const LISTS_AND_LIMITS: readonly AccessControl['type'][] = ['ip-acl', 'geoip', 'rate-limit'];

/** Controls of one type keep the order of their policies. The result has the additional checks of header lists. */
export function inTurnOrder(steps: readonly PolicyStep[]): readonly PolicyStep[] {
  const logins = steps.filter(({ step }) => authenticates(step));
  const ownLogins = ({ step: { owner } }: PolicyStep) => logins.filter(({ step }) => step.owner === owner);
  // A snippet's policy may also wait for the built-in logins of less trusted owners.
  const awaitedLogins = ({ step: { owner } }: PolicyStep) =>
    logins.filter(({ step }) => isLessTrusted(step, owner) && step.isSelfContained === true);

  // A snippet precedes the access controls of its own policy, as in nginx. It can respond by itself, so that policy
  // follows the access controls of those without a snippet.
  const groupOf = ({ step, policy }: PolicyStep): number =>
    step.stage === 'access' && policy.settings.nginx?.program
      ? 1 + steps.findIndex((one) => one.step.stage === 'access' && one.policy === policy)
      : 0;

  function rankOf(one: PolicyStep): readonly number[] {
    const position = POSITIONS.get(one.control.type) ?? 0;
    return LISTS_AND_LIMITS.includes(one.control.type)
      ? [Math.min(...[one, ...ownLogins(one), ...awaitedLogins(one)].map(groupOf)), position]
      : [groupOf(one), position, lastMethodOf(one.control)];
  }

  /** A header list keeps its position. Its entries for an identity header also run where they can see a value. */
  function identityChecksOf(list: PolicyStep): readonly Ranked[] {
    if (list.control.type !== 'header-acl') return [];
    const later = ownLogins(list).filter((login) => groupOf(login) >= groupOf(list));
    const verified = later.flatMap((login) =>
      entriesFor(list, login, 'verified').map((one) => ({ one, rank: [groupOf(login), AFTER_LOGINS] })),
    );
    // Otherwise a route could hide a header from the list, by declaring it an identity header.
    const sent = (groupOf(list) > 0 ? awaitedLogins(list) : []).flatMap((login) =>
      entriesFor(list, login, 'sent').map((one) => ({ one, rank: rankOf(list).with(0, 0) })),
    );
    return [...verified, ...sent];
  }

  const ranked = steps.flatMap((one) => [{ one, rank: rankOf(one) }, ...identityChecksOf(one)]);
  const sorted = sortedByRank(ranked, ({ rank }) => rank).map(({ one }) => one);
  // If two logins set a header, the check follows the last.
  return sorted
    .filter((one) => one === sorted.findLast(({ step }) => step.key === one.step.key))
    .map((one) => withPolicyOfFilter(one, steps));
}

interface Ranked {
  readonly one: PolicyStep;
  readonly rank: readonly number[];
}

/** For each identity header of `login` that `list` names, a list with only the entries for that header. */
function entriesFor(list: PolicyStep, login: PolicyStep, value: 'sent' | 'verified'): readonly PolicyStep[] {
  const { step, control } = list;
  if (control.type !== 'header-acl') return [];
  return identityHeadersOfLogin(login.control).flatMap((header) => {
    const deny = control.deny.filter(({ name }) => isSameName(name, header));
    const key = `${control.key}/${value}/${header.toLowerCase()}`;
    return deny.length > 0 ? { ...list, step: { ...step, key }, control: { ...control, key, deny } } : [];
  });
}

/** See `RuleControl.policy`. */
function withPolicyOfFilter(one: PolicyStep, all: readonly PolicyStep[]): PolicyStep {
  const isRival = ({ step, policy }: PolicyStep): boolean =>
    isTricksterFilter(step) && step.owner === one.step.owner && policy !== one.policy;
  return isTricksterFilter(one.step) && all.some(isRival)
    ? { ...one, step: { ...one.step, policy: one.policy.id } }
    : one;
}
