import { expect } from 'chai';

import { validateCommand } from '../../../../src/tools/cli/validate-command.js';
import * as k8s from '../../../support/manifests.js';

describe('validate', () => {
  it('names the rules whose steps ran in another order before, in notes', () => {
    const backendRef = { name: 'web', port: 80 };
    const http = { allowedResponseHeaders: ['X-User'] };
    const filters = [
      { type: 'RequestHeaderModifier', requestHeaderModifier: { remove: ['X-Role'] } },
      { type: 'ExternalAuth', externalAuth: { protocol: 'HTTP', backendRef, http } },
    ];
    const rules = [
      { filters: filters.toReversed(), backendRefs: [backendRef] },
      { filters, backendRefs: [backendRef] },
      { backendRefs: [{ ...backendRef, filters }] },
      {
        filters: [
          { type: 'RequestMirror', requestMirror: { backendRef } },
          { type: 'URLRewrite', urlRewrite: { hostname: 'new.test' } },
        ],
        backendRefs: [backendRef],
      },
      {
        filters: [
          { type: 'URLRewrite', urlRewrite: { path: { type: 'ReplaceFullPath', replaceFullPath: '/' } } },
          {
            type: 'ExtensionRef',
            extensionRef: { group: 'trickstercache.org', kind: 'TricksterFilter', name: 'web' },
          },
          filters[1],
        ],
        backendRefs: [backendRef],
      },
    ].map((rule, index) => ({ ...rule, matches: [{ path: { value: `/${index}` } }] }));
    const route = k8s.httpRoute('shop/web', 'edge', rules);
    const script = k8s.manifest('TricksterFilter', 'shop/web', { source: 'export function onRequest() {}' });
    const { text } = validateCommand(['-'], {
      standardInput: Buffer.from(k8s.yamlOf([route, script])),
    });
    const notes = text.split('\n').filter((line) => line.endsWith('RequestHeaderModifier → ExternalAuth'));
    expect(
      notes.map((line) => /spec\.rules\[\d\]/.exec(line)?.[0]),
      text,
    ).to.deep.equal(['spec.rules[1]', 'spec.rules[2]']);
    expect(text).to.match(/rules\[3\].*The mirror now gets the rewritten URL/);
    expect(text).to.match(/rules\[4\].*rewrites the path before TricksterFilter/);
    const policy = {
      ...script,
      kind: 'TricksterTrafficPolicy',
      spec: {
        targetRefs: [{ group: 'gateway.networking.k8s.io', kind: 'Gateway', name: 'edge' }],
        filters: [{ name: 'web' }],
      },
    };
    const prechecked = validateCommand(['-'], {
      standardInput: Buffer.from(k8s.yamlOf([route, script, policy])),
    });
    expect(prechecked.text).to.match(/rules\[0\].*a value that a precheck deletes/);
    expect(text).not.to.contain('precheck');
    for (const line of notes) expect(line).to.contain(': note: ');
  }).timeout(30_000);
});
