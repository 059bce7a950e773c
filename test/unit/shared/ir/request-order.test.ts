import { expect } from 'chai';

import {
  isControl,
  isRequestModifier,
  orderResponseSteps,
  type Phase,
  restricts,
  type RuleControl,
  type RuleFilter,
  type RuleStep,
  stepsOf,
  type TrustLevel,
} from '../../../../src/shared/ir/request-order.js';
import { orderConflicts } from '../../../../src/shared/ir/order-conflicts.js';
import { orderSteps } from '../../../../src/shared/ir/order-steps.js';

const CONTROLS: Readonly<Record<string, Pick<RuleControl, 'stage' | 'role' | 'isSelfContained'>>> = {
  underscores: { stage: 'normalize', role: 'guard' },
  pages: { stage: 'errors', role: 'edit', isSelfContained: true },
  'page-service': { stage: 'errors', role: 'edit' },
  acl: { stage: 'access', role: 'check', isSelfContained: true },
  limit: { stage: 'access', role: 'limit', isSelfContained: true },
  password: { stage: 'access', role: 'authenticator', isSelfContained: true },
  service: { stage: 'access', role: 'authenticator' },
  snippet: { stage: 'access', role: 'router' },
  script: { stage: 'filter', role: 'guard' },
  'policy-mirror': { stage: 'dispatch', role: 'edit' },
  response: { stage: 'dispatch', role: 'responder' },
  rewriter: { stage: 'request', role: 'edit' },
  rule: { stage: 'request', role: 'guard' },
  'proxy-headers': { stage: 'forward', role: 'edit' },
};

/** Each word is a type of filter, or a control with an optional `@owner` and `:phase`. */
function parse(text: string): readonly RuleStep[] {
  return (text.match(/\S+/g) ?? []).map((key, index): RuleStep => {
    const [subject = '', phase] = key.split(':');
    const [name = '', owner = 'route'] = subject.split('@');
    const control = CONTROLS[name];
    return control
      ? {
          type: 'control',
          key,
          owner: owner as TrustLevel,
          ...control,
          ...(phase && { phase: phase as Phase }),
        }
      : { type: name as RuleFilter['type'], index };
  });
}

function print(steps: readonly RuleStep[]): string {
  const nameOf = ({ key, counts }: RuleControl) => key + (counts ? `:${counts}` : '');
  return steps.map((step) => (isControl(step) ? nameOf(step) : step.type)).join(' ');
}

function order(controls: string, listed: string, more = {}): readonly RuleStep[] {
  return orderSteps({ controls: parse(controls).filter(isControl), listed: parse(listed), ...more });
}

const CASES: Readonly<Record<string, readonly [controls: string, listed: string, expected: string]>> = {
  'runs controls by stage': [
    'rewriter response script limit pages',
    '',
    'pages limit script response rewriter',
  ],
  'removes headers with underscores before an ACL': ['acl underscores', '', 'underscores acl'],
  'keeps the listed order around ExternalAuth': [
    '',
    'request-headers external-auth rewrite',
    'request-headers external-auth rewrite',
  ],
  'mirrors and redirects only allowed requests': [
    'acl',
    'redirect mirror external-auth cors trace',
    'trace cors acl external-auth mirror redirect',
  ],
  'sends a direct response only after ExternalAuth': [
    'response rewriter',
    'external-auth rewrite',
    'external-auth response rewriter rewrite',
  ],
  "runs a policy's filter after the last ExternalAuth, and before an ExtensionRef": [
    'response rewriter script@gateway',
    'request-headers external-auth script rewrite',
    'request-headers external-auth script@gateway script response rewriter rewrite',
  ],
  "runs Late edits before the rule's filters if none of those can refuse": [
    'rewriter script',
    'request-headers rewrite',
    'script rewriter request-headers rewrite',
  ],
  'gives an edit without a phase the position of a Late one': [
    'rewriter:Late rewriter@gateway proxy-headers@gateway:Late script',
    'rewrite script@route',
    'script rewrite script@route rewriter@gateway rewriter:Late proxy-headers@gateway:Late',
  ],
  "mirrors before the Late edits and the rule's modifier": [
    'policy-mirror script rewriter:Early',
    'request-headers',
    'rewriter:Early policy-mirror script request-headers',
  ],
  'gives each owner one turn, which ends with its Early edits': [
    'rewriter:Early acl proxy-headers@gateway:Early rewriter@gateway:Early script@gateway:Early snippet@listener-set acl@gateway acl@operator',
    '',
    'acl@operator acl@gateway script@gateway:Early rewriter@gateway:Early acl snippet@listener-set rewriter:Early proxy-headers@gateway:Early',
  ],
  "lets a snippet's policy wait for the built-in checks that directly follow it": [
    'snippet@gateway service@gateway acl password service',
    '',
    'acl password snippet@gateway service@gateway service seal',
  ],
  'does not let a snippet wait past an Early edit': [
    'snippet@gateway script@gateway:Early acl',
    '',
    'snippet@gateway script@gateway:Early acl',
  ],
  "shows the class's request rule the request before the rule's modifiers": [
    'rule@operator rewriter',
    'rewrite script',
    'rule@operator rewrite script rewriter',
  ],
  "runs the class's rewriter first among the Late rewrites": [
    'rewriter@operator rewriter script rewriter@gateway:Early',
    '',
    'rewriter@gateway:Early script rewriter@operator rewriter',
  ],
  "has ExternalAuth check the class's rewrite": [
    'rewriter@operator acl',
    'external-auth script',
    'acl rewriter@operator external-auth script',
  ],
  "shows the class's request rule the request before an Early rewrite": [
    'rule@operator acl@gateway rewriter@gateway:Early acl',
    '',
    'acl@gateway rule@operator rewriter@gateway:Early acl',
  ],
  'removes credentials after the last authenticator': [
    'password service acl script',
    '',
    'password service seal acl script',
  ],
  'keeps credentials for a step that may choose another rule': [
    'password snippet script',
    '',
    'password snippet seal script',
  ],
  'counts by identity only after authentication': [
    'limit password acl',
    '',
    'limit:anonymous password seal limit:identified acl',
  ],
  'counts by identity only after ExternalAuth': [
    'limit@gateway',
    'external-auth rewrite',
    'limit@gateway:anonymous external-auth limit@gateway:identified rewrite',
  ],
  "counts for a Gateway before a route's snippet": [
    'limit@gateway service snippet',
    '',
    'limit@gateway:anonymous service limit@gateway:identified snippet seal',
  ],
  "counts by identity after the edits of its owner's snippet": [
    'limit service snippet',
    '',
    'limit:anonymous service snippet seal limit:identified',
  ],
  "runs a Gateway's filter after a route's built-in checks": [
    'pages password script@gateway',
    '',
    'pages password seal script@gateway',
  ],
  "runs a policy's filter before a listed one": ['script@gateway', 'script', 'script@gateway script'],
  "runs a Gateway's filter before that of a route's policy": [
    'script script@gateway',
    '',
    'script@gateway script',
  ],
  "runs a Gateway's ACL before a route's service": ['service acl@gateway', '', 'acl@gateway service seal'],
  'keeps the order of the controls of one owner': [
    'snippet@operator snippet@gateway snippet@listener-set acl@gateway',
    '',
    'snippet@operator snippet@gateway acl@gateway snippet@listener-set',
  ],
  "does not advance a Gateway's response past a route's guard": [
    'script response@gateway',
    '',
    'script response@gateway',
  ],
};

describe('orderSteps', () => {
  for (const [behavior, [controls, listed, expected]] of Object.entries(CASES))
    it(behavior, () => {
      expect(print(order(controls, listed))).to.equal(expected);
    });

  it('removes the credentials of an authenticator that the rule skips', () => {
    expect(print(order('script', '', { skipsAuthenticator: true }))).to.equal('seal script');
  });

  it("runs the guards of other rules before the rule's own filters", () => {
    expect(print(order('response', 'rewrite', { borrowed: parse('external-auth') }))).to.equal(
      'external-auth response rewrite',
    );
  });
});

describe('orderConflicts', () => {
  const cases = [
    ['script', 'external-auth', 'unchecked-edit'],
    ['', 'script external-auth', 'listed-filter'],
    ['', 'external-auth script external-auth', 'listed-filter'],
    ['rewriter', 'external-auth', 'unchecked-edit'],
    ['rewriter:Early script@gateway', '', 'trusted-filter'],
    ['service script@gateway', '', 'trusted-filter'],
    ['snippet@listener-set script@gateway', '', 'trusted-filter'],
    ['page-service password script@gateway', '', 'trusted-filter'],
    ['acl script@gateway script', '', 'trusted-filter'],
    ['pages acl password script@gateway', 'cors rewrite', ''],
    ['page-service script@gateway script', '', ''],
    ['service@gateway snippet@gateway script@gateway', '', ''],
    ['service snippet script', '', ''],
    ['rewriter:Late script:Early rewriter@operator', 'external-auth', ''],
    ['policy-mirror rewriter script@gateway', 'request-headers script', ''],
    ['', 'external-auth script', ''],
  ] as const;
  for (const [controls, listed, expected] of cases)
    it(`finds ${expected || 'none'} with the controls "${controls}" and the filters "${listed}"`, () => {
      const marked = parse(listed).map((step) => ({ ...step, isListed: true }));
      const kindsOf = (steps: readonly RuleStep[]) => orderConflicts(steps).map(({ kind }) => kind);
      expect(kindsOf(order(controls, '', { listed: marked })).join()).to.equal(expected);
    });
});

describe('the steps of a rule', () => {
  it('show the response to TricksterFilters before authenticators add to it', () => {
    const steps = orderResponseSteps(order('limit password script', 'response-headers external-auth cors'));
    expect(print(steps)).to.equal('cors script limit:anonymous password seal external-auth response-headers');
  });

  it('are its filters unless it has a list', () => {
    const filters = [{ type: 'rewrite' }] as const;
    expect(stepsOf({ filters })).to.deep.equal(parse('rewrite'));
    expect(print(stepsOf({ filters, steps: parse('acl rewrite') }))).to.equal('acl rewrite');
  });

  it('are classified by their effect on the request', () => {
    const steps = parse('acl rewriter external-auth request-headers rewrite mirror');
    expect(print(steps.filter(restricts))).to.equal('acl external-auth');
    expect(print(steps.filter(isRequestModifier))).to.equal('request-headers rewrite');
  });
});
