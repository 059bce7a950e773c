import { expect } from 'chai';

import { validateCommand } from '../../../../src/tools/cli/validate-command.js';
import * as k8s from '../../../support/manifests.js';

const STRIP = {
  type: 'URLRewrite',
  urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/' } },
};
const AUTH = {
  type: 'ExternalAuth',
  externalAuth: { protocol: 'HTTP', backendRef: { name: 'app', port: 80 }, http: {} },
};

const rule = (type: string, value: string, filters: readonly object[] = []) => ({
  matches: [{ path: { type, value } }],
  filters,
  backendRefs: [{ name: 'app', port: 80 }],
});

function validate(rules: readonly object[], policy?: object) {
  const objects = [
    ...(policy
      ? [k8s.trafficPolicy('shop/admin', { kind: 'HTTPRoute', name: 'web', sectionName: 'admin' }, policy)]
      : []),
    k8s.service('shop/app'),
    k8s.manifest('HTTPRoute', 'shop/web', { parentRefs: [{ name: 'edge' }], rules }),
  ];
  return validateCommand(['-'], { standardInput: Buffer.from(k8s.yamlOf(objects)) });
}

describe('validate, with a regular expression beside a guarded prefix', () => {
  for (const [title, filters, expressions, warns] of [
    ['a rewrite precedes ExternalAuth', [STRIP, AUTH], ['/.*\\.js'], true],
    ['ExternalAuth is first', [AUTH, STRIP], ['/.*\\.js'], false],
    ['the expression has other paths', [STRIP, AUTH], ['/static/.*\\.js'], false],
    ['a longer expression starts with the prefix', [STRIP, AUTH], ['/.*\\.js', '/app/.*\\.js'], false],
  ] as const)
    it(`${warns ? 'warns' : 'does not warn'} about 400 if ${title}`, () => {
      const rules = [
        rule('PathPrefix', '/app', filters),
        ...expressions.map((one) => rule('RegularExpression', one)),
      ];
      const { text, exitCode } = validate(rules);
      expect([/warning: .*under \/app .*get 400/.test(text), exitCode], text).to.deep.equal([warns, 0]);
    });

  for (const [prefix, expression, example, method] of [
    ['/api/v1', '/api/v[0-9]+/login', '/api/v1/login'],
    ['/de', '/(en|de)/login', '/de/login'],
    ['/api/v2', '/api/v[0-9]+/.*', '/api/v2/x'],
    ['/shop/admin', '/.*/admin/.*\\.css'],
    ['/api', '/.*', '/api/x', 'OPTIONS'],
    ['/admin', '/.*\\.php'],
    ['/admin', '/admin/login'],
    ['/', '/.*\\.css'],
  ] as const)
    it(`${example ? 'notes' : 'does not note'} ${expression} as an exception to ${prefix}`, () => {
      const matches = [{ path: { type: 'RegularExpression', value: expression }, method }];
      const { text, exitCode } = validate([rule('PathPrefix', prefix, [AUTH]), { ...rule('', ''), matches }]);
      const notes = [...text.matchAll(/note: .*rules\[0\] does not protect .*such as (\S+),/g)];
      expect([notes.map((note) => note[1]), exitCode], text).to.deep.equal([example ? [example] : [], 0]);
    });

  const notesOf = ({ text }: { text: string }) =>
    [...text.matchAll(/note: .*rules\[0\] (does not .*such as \S+),/g)].map((note) => note[1]);

  it('notes an exception to a prefix with a header match', () => {
    const matches = [{ path: { value: '/api/v1' }, headers: [{ name: 'x-v', value: '1' }] }];
    const rules = [{ ...rule('', '', [AUTH]), matches }, rule('RegularExpression', '/api/v[0-9]+/login')];
    expect(notesOf(validate(rules))).to.deep.equal(['does not protect paths such as /api/v1/login']);
  });

  for (const [guarded, example] of [
    ['/.*/admin/.*', '/x/admin/x.php'],
    ['/(admin|staff)/.*'],
    ['/.*'],
  ] as const)
    it(`${example ? 'notes' : 'does not note'} file types as an exception to the expression ${guarded}`, () => {
      const rules = [
        rule('RegularExpression', guarded, [AUTH]),
        rule('RegularExpression', '/.*\\.(php|phtml|phar)'),
      ];
      expect(notesOf(validate(rules))).to.deep.equal(
        example ? [`does not protect paths such as ${example}`] : [],
      );
    });

  const LIMIT = { rateLimits: [{ limit: 1, window: '1m' }] };
  const LOGIN = {
    ...AUTH,
    externalAuth: { ...AUTH.externalAuth, http: { allowedResponseHeaders: ['X-User'] } },
  };
  const DENIAL = { nginx: { locationSnippet: 'if ($cookie_a = "") { rewrite ^ /denied last; }' } };
  for (const [lost, policy] of [
    ['rewrites', DENIAL],
    ['redirect', { nginx: { locationSnippet: 'return 302 /login;' } }],
  ] as const)
    for (const [type, other, example] of [
      ['PathPrefix', '/api', '/api/admiN'],
      ['Exact', '/api/admin/', '/api/admin/'],
    ] as const)
      it(`notes the lost ${lost} for ${example} on a host without a rule for /`, () => {
        const rules = [{ name: 'admin', ...rule(type, '/api/admin') }, rule('PathPrefix', other)];
        const notes = notesOf(validate(rules, policy));
        expect(notes).to.deep.equal([`does not apply its ${lost} to paths such as ${example}`]);
      });

  const STRIPPING = { nginx: { locationSnippet: 'rewrite ^/admin/(.*)$ /$1 break;' } };
  for (const [title, policy, filters, own, notes] of [
    ['a limit', LIMIT, [], [], ['limits to paths such as /admin/x.php']],
    ['a limit and a login', LIMIT, [LOGIN], [], ['limits and header x-user to paths such as /admin/x.php']],
    ['a login that both rules have', undefined, [LOGIN], [LOGIN], []],
    [
      'a rewrite that refuses',
      DENIAL,
      [],
      [],
      ['rewrites to paths such as /admin/x.php', 'rewrites to paths such as /ADMIN'],
    ],
    [
      'a redirect of every request',
      { nginx: { locationSnippet: 'return 302 /login;' } },
      [],
      [],
      ['redirect to paths such as /admin/x.php', 'redirect to paths such as /ADMIN'],
    ],
    ['a rewrite that strips the prefix', STRIPPING, [], [], []],
    [
      'a redirect beside an address list',
      { ipACL: { allow: ['192.0.2.0/24'] }, nginx: { locationSnippet: 'return 302 /login;' } },
      [],
      [],
      [],
    ],
  ] as const)
    it(`notes what other rules do not take over of ${title}`, () => {
      const rules = [
        { name: 'admin', ...rule('PathPrefix', '/admin', filters) },
        rule('RegularExpression', '/.*\\.php', own),
        rule('PathPrefix', '/'),
      ];
      expect(notesOf(validate(rules, policy))).to.have.members(
        notes.map((note) => `does not apply its ${note}`),
      );
    });
});
