/**
 * Orders the controls of one owner's policies by what they do, so that it does not matter which policy has a control.
 * `orderSteps` gives each owner its turn.
 */
import { identityHeadersOfLogin, lastMethodOf } from '../../controls/authentication/definition.js';
import { CONTROLS } from '../../controls/definitions.js';
import { isSameName } from '../../shared/formats/http/header-names.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import { isCredentialName } from '../../shared/ir/credential-names.js';
import { authenticates, isLessTrusted, type RuleControl } from '../../shared/ir/request-order.js';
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

/** Controls of one type keep the order of their policies. */
export function inTurnOrder(steps: readonly PolicyStep[]): readonly RuleControl[] {
  // A snippet precedes the access controls of its own policy, as in nginx. It can respond by itself, so that policy
  // follows the access controls of those without a snippet.
  const groupOf = ({ step, policy }: PolicyStep): number =>
    step.stage === 'access' && policy.settings.nginx?.program
      ? 1 + steps.findIndex((one) => one.step.stage === 'access' && one.policy === policy)
      : 0;

  function rankOf(one: PolicyStep): readonly number[] {
    const { step, control } = one;
    const [group, position] = [groupOf(one), POSITIONS.get(control.type) ?? 0];
    const logins = steps.filter((other) => authenticates(other.step));
    const own = logins.filter((login) => login.step.owner === step.owner);
    if (LISTS_AND_LIMITS.includes(control.type)) {
      // A snippet's policy may also wait for the built-in logins of less trusted owners.
      const awaited = logins.filter(
        (login) => isLessTrusted(login.step, step.owner) && login.step.isSelfContained === true,
      );
      return [Math.min(group, ...[...own, ...awaited].map(groupOf)), position];
    }
    if (own.some((login) => groupOf(login) === group && deniesByIdentity(control, login.control)))
      return [group, AFTER_LOGINS];
    return [group, position, lastMethodOf(control)];
  }

  return sortedByRank(steps, rankOf).map(({ step }) => step);
}

/** A header that is a credential too has a client's value to check. */
function deniesByIdentity(control: AccessControl, login: AccessControl): boolean {
  if (control.type !== 'header-acl') return false;
  const identity = identityHeadersOfLogin(login).filter((name) => !isCredentialName(name));
  return control.deny.some(({ name }) => identity.some((one) => isSameName(one, name)));
}
