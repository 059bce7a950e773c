import { expect } from 'chai';

import type { ControlDefinition } from '../../../src/controls/control-definition.js';
import { CONTROLS } from '../../../src/controls/definitions.js';
import { isControl, stepsOf } from '../../../src/shared/ir/request-order.js';
import { translateOrderCase, type OrderCase } from '../../golden/step-order/cases.js';
import { sectionOf } from '../../support/docs/pages.js';

const PAGE = 'docs/concepts/choosing-settings.md';
const DEFINITIONS: readonly ControlDefinition[] = CONTROLS;

/** These steps only register work that happens later: on the way to the backend, or on the response. */
const DEFERRED = new Set(['waf', 'errorPages', 'responseRewriter']);
/** The phases, and the steps that the rules below do not have. */
const OTHERS = new Set(['Early', 'Late', 'answer', 'ExternalAuth', 'ExtensionRef']);

const FILTER_TYPES: Readonly<Record<string, string>> = {
  cors: 'CORS',
  'request-headers': 'RequestHeaderModifier',
  rewrite: 'URLRewrite',
  mirror: 'RequestMirror',
  redirect: 'RequestRedirect',
};

const backendRef = { name: 'web', port: 80 };
const POLICY = {
  requestRewriter: [['header', 'set', 'X-Team', 'shop']],
  phase: 'Early',
  mirror: { backendRef },
  filters: [{ name: 'one' }],
  authentication: { basic: { usersFrom: { name: 'users' } } },
  responseRate: { maxPerSecond: '1Mi' },
  requestBody: { maxSize: '1Mi' },
  rateLimits: [{ limit: 1, window: '1s' }],
  denyHeaders: [{ name: 'X-Bot', patterns: ['.*'] }],
  geoIP: { denyCountries: ['AQ'] },
  ipACL: { allow: ['10.0.0.0/8'] },
};
const MIRROR = { type: 'RequestMirror', requestMirror: { backendRef } };
const SET = { type: 'RequestHeaderModifier', requestHeaderModifier: { remove: ['X-Debug'] } };
const REWRITE = {
  type: 'URLRewrite',
  urlRewrite: { path: { type: 'ReplaceFullPath', replaceFullPath: '/' } },
};
const CORS = { type: 'CORS', cors: { allowOrigins: ['*'] } };
const REDIRECT = { type: 'RequestRedirect', requestRedirect: { hostname: 'other.test' } };

/** The policy fields and filter types of a translated rule, in the order in which each first runs. */
function orderOf(one: OrderCase): readonly string[] {
  const { routes, accessControls } = translateOrderCase(one);
  const fieldOf = (key: string): string | undefined => {
    const type = [...accessControls].find((control) => control.key === key)?.type ?? '';
    return DEFINITIONS.find(({ types }) => type in types)?.policy?.field;
  };
  const names = routes
    .flatMap(({ rules }) => rules.flatMap(stepsOf))
    .flatMap((step) => (isControl(step) ? fieldOf(step.key) : FILTER_TYPES[step.type]) ?? []);
  return [...new Set(names)];
}

describe(`the order of steps in ${PAGE}`, function () {
  this.timeout(30_000);

  const section = sectionOf(PAGE, "The order of a request's steps");
  const table = section.match(/^\| \d.*/gm)?.join('\n') ?? '';
  const names = new Set(Array.from(table.matchAll(/`(\w+)`/g), ([, name = '']) => name));
  const documented = [...names].filter((name) => !DEFERRED.has(name) && !OTHERS.has(name));

  it('names every control of a policy', () => {
    const fields = DEFINITIONS.flatMap(({ policy }) => policy?.field ?? []);
    expect(fields).to.include('ipACL');
    expect(fields.filter((field) => !section.includes(`\`${field}\``))).to.deep.equal([]);
  });

  it('is that of a rule with a backend', () => {
    expect(orderOf({ route: [POLICY], filters: [MIRROR, SET, REWRITE, CORS] })).to.deep.equal(
      documented.filter((name) => name !== 'RequestRedirect'),
    );
  });

  it('is that of a rule that redirects', () => {
    const order = orderOf({ route: [{ ipACL: POLICY.ipACL }], filters: [REDIRECT, MIRROR, SET, CORS] });
    expect(order).to.include('RequestRedirect');
    expect(order).to.deep.equal(documented.filter((name) => order.includes(name)));
  });
});
