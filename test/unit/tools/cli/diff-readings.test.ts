import { expect } from 'chai';

import { diffOf } from '../../../support/diff.js';
import * as k8s from '../../../support/manifests.js';

const rule = (name: string, value: string, type = 'PathPrefix', rest: object = {}) => ({
  name,
  matches: [{ path: { type, value } }],
  ...k8s.ruleTo('web'),
  ...rest,
});
const site = (rules: object[], isGuarded = true): string =>
  k8s.yamlOf([
    k8s.gatewayClass(),
    k8s.addressPool(),
    k8s.gateway('shop/gw', [{ name: 'http', protocol: 'HTTP', port: 80 }]),
    k8s.serviceAt('shop/web', 9000),
    k8s.httpRoute('shop/web', 'gw', rules),
    ...(isGuarded
      ? [k8s.trafficPolicy('shop/office', k8s.routeRef('web', 'admin'), { ipACL: { allow: ['10.0.0.0/8'] } })]
      : []),
  ]);
const pathsOf = (kind: string, before: string, after: string): readonly string[] =>
  diffOf(before, after).findings.flatMap((finding) => (finding.kind === kind ? finding.paths : []));

describe('diff, for the guards of other readings of a path', () => {
  const [ADMIN, REST] = [rule('admin', '/admin'), rule('rest', '/')];
  const SCRIPTS = rule('scripts', '/.*\\.php', 'RegularExpression');

  it('does not report a pattern as opening the prefix whose guards it takes', () => {
    expect(pathsOf('unprotected', site([ADMIN, REST]), site([ADMIN, SCRIPTS, REST]))).to.deep.equal([]);
  });

  it('reports a pattern that names the prefix as opening it', () => {
    const login = rule('login', '/(admin|shop)/login', 'RegularExpression');
    expect(pathsOf('unprotected', site([ADMIN, REST]), site([ADMIN, login, REST]))).to.deep.equal([
      '~/(admin|shop)/login',
    ]);
  });

  it('finds such an exception where no sample of the pattern has the prefix', () => {
    const api = rule('admin', '/api/v2');
    const login = rule('login', '/api/v[0-9]+/login', 'RegularExpression');
    expect(pathsOf('unprotected', site([api, REST]), site([api, login, REST]))).to.deep.equal([
      '~/api/v[0-9]+/login',
    ]);
  });

  it('reports a rule that takes a similar path away from the guards of another', () => {
    const [without, withRule] = [site([ADMIN, REST]), site([ADMIN, rule('upper', '/Admin'), REST])];
    expect(pathsOf('unprotected', without, withRule)).to.include('/Admin');
    expect(pathsOf('protected', withRule, without)).to.include('/Admin');
  });

  it('reports paths that become ambiguous as unreachable', () => {
    const filters = [
      { type: 'URLRewrite', urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/in' } } },
      {
        type: 'ExternalAuth',
        externalAuth: { protocol: 'HTTP', backendRef: { name: 'web', port: 80 }, http: {} },
      },
    ];
    const [before, after] = [ADMIN, { ...ADMIN, filters }].map((admin) => site([admin, SCRIPTS], false));
    expect(pathsOf('unreachable', before!, after!)).to.include('~/.*\\.php');
  });
});
