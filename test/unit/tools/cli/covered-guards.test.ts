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

function validate(rules: readonly object[]) {
  const objects = [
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
    ['/shop/admin', '/.*/admin/.*\\.css', '/shop/admin/x.css'],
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
});
