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

/** They keep requests from the logins, and so slow down password guessing. */
const LISTS_AND_LIMITS: readonly AccessControl['type'][] = [
  'ip-acl',
  'geoip',
  'header-acl',
  'rate-limit',
  'body-limit',
  'response-rate',
];

/** Controls of one type keep the order of their policies. The result has the additional checks of header lists. */
export function inTurnOrder(steps: readonly PolicyStep[]): readonly PolicyStep[] {
  const logins = steps.filter(({ step }) => authenticates(step));
  const ownLogins = ({ step: { owner } }: PolicyStep) => logins.filter(({ step }) => step.owner === owner);
  // A snippet's policy may also wait for the built-in logins of less trusted owners.
  const awaitedLogins = ({ step: { owner } }: PolicyStep) =>
    logins.filter(({ step }) => isLessTrusted(step, owner) && step.isSelfContained === true);

  // A snippet precedes the access controls of its own policy, as in nginx. It can respond by itself, so that policy
  // follows the access controls of those without a snippet.
  const withSnippets = snippetPoliciesOf(steps, logins);
  const groupOf = ({ step, policy }: PolicyStep): number =>
    step.stage === 'access' ? 1 + withSnippets.indexOf(policy) : 0;

  function rankOf(one: PolicyStep): readonly number[] {
    // Otherwise a route could hide a header from the list, by declaring it an identity header.
    if (one.control.type === 'header-acl' && awaitedLogins(one).length > 0) return [0, ...kindOf(one)];
    const peers = LISTS_AND_LIMITS.includes(one.control.type)
      ? [...ownLogins(one), ...awaitedLogins(one)]
      : [];
    return [Math.min(...[one, ...peers].map(groupOf)), ...kindOf(one)];
  }

  /** The entries of a header list for an identity header run again where they see the verified value. */
  function identityChecksOf(list: PolicyStep): readonly Ranked[] {
    const after = (login: PolicyStep, group: number): readonly Ranked[] =>
      entriesFor(list, login).map((one) => ({ one, rank: [group, AFTER_LOGINS] }));
    return [
      ...ownLogins(list).flatMap((login) => after(login, groupOf(login))),
      ...(groupOf(list) > 0 ? awaitedLogins(list) : []).flatMap((login) => after(login, groupOf(list))),
    ];
  }

  const ranked = steps.flatMap((one) => [{ one, rank: rankOf(one) }, ...identityChecksOf(one)]);
  const sorted = sortedByRank(ranked, ({ rank }) => rank).map(({ one }) => one);
  // If two logins set a header, the check follows the last.
  return sorted
    .filter((one) => one === sorted.findLast(({ step }) => step.key === one.step.key))
    .map((one) => withPolicyOfFilter(one, steps));
}

function kindOf({ control }: PolicyStep): readonly number[] {
  return [POSITIONS.get(control.type) ?? 0, lastMethodOf(control)];
}

/**
 * The policies that have a snippet, from the least to the most specific target. Of one target's, those with a login come
 * first. Otherwise their age would decide whether the login protects the responses of another snippet.
 */
function snippetPoliciesOf(
  steps: readonly PolicyStep[],
  logins: readonly PolicyStep[],
): readonly TricksterTrafficNode[] {
  const policies = steps.filter(({ control }) => control.type === 'snippets').map(({ policy }) => policy);
  return sortedByRank(policies, (policy) => {
    const login = logins.find((one) => one.policy === policy);
    const target = policies.findIndex(({ targets }) =>
      targets.some(({ key }) => policy.targets.some((own) => own.key === key)),
    );
    return login ? [target, 0, ...kindOf(login)] : [target, 1];
  });
}

interface Ranked {
  readonly one: PolicyStep;
  readonly rank: readonly number[];
}

/** For each identity header of `login` that `list` names, a list with only the entries for that header. */
function entriesFor(list: PolicyStep, login: PolicyStep): readonly PolicyStep[] {
  const { step, control } = list;
  if (control.type !== 'header-acl') return [];
  return identityHeadersOfLogin(login.control).flatMap((header) => {
    const deny = control.deny.filter(({ name }) => isSameName(name, header));
    const key = `${control.key}/verified/${header.toLowerCase()}`;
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
