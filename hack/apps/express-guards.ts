/** Checks the three rules of similar paths against Express, which ignores case and a final slash. */
import assert from 'node:assert/strict';

import { freePort } from '../../test/support/free-port.js';
import * as k8s from '../../test/support/manifests.js';
import { sendRequest } from '../../test/support/send-request.js';
import { startGateway } from '../../test/support/start-gateway.js';
import { installNpm } from './support/packages.js';
import type { Application } from './support/test-run.js';

const SERVER = `
const express = require('express');
const secret = (request, response) => response.send('secret');
express()
  .use('/admin', express.Router().get('/users', secret).get('/export.csv', secret))
  .get('/metrics', secret)
  .get('/staff/users/:id', secret)
  .get('/api/v1/orders/:id', secret)
  .get(['/account/:page', '/docs'], (request, response) => response.send('role: ' + (request.get('x-role') ?? 'none')))
  .use((request, response) => response.send('public'))
  .listen(process.env.PORT, '127.0.0.1');
`;

const SECRET_PATHS = [
  '/admin/users',
  '/admin/export.csv',
  '/metrics',
  '/staff/users/7.csv',
  '/api/v1/orders/7.csv',
];

function spellingsOf(path: string): readonly string[] {
  const capitalized = path.replace(/\/\w/g, (start) => start.toUpperCase());
  return [path, path.toUpperCase(), capitalized].flatMap((one) => [one, `${one}/`]);
}

function siteOf(listenerPort: number, backendPort: number): readonly object[] {
  const ruleFor = (...paths: readonly (readonly [type: string, value: string])[]) => ({
    ...k8s.ruleTo('app'),
    matches: paths.map(([type, value]) => ({ path: { type, value } })),
  });
  return [
    k8s.gatewayClass(),
    k8s.addressPool(),
    k8s.gateway('shop/edge', [{ name: 'http', protocol: 'HTTP', port: listenerPort }]),
    k8s.serviceAt('shop/app', backendPort),
    k8s.httpRoute('shop/site', 'edge', [
      ruleFor(
        ['PathPrefix', '/'],
        ['RegularExpression', String.raw`/.*\.(csv|xlsx|ods)`],
        ['RegularExpression', '/api/v[0-9]+/login'],
      ),
    ]),
    k8s.httpRoute('shop/admin', 'edge', [
      ruleFor(
        ['PathPrefix', '/admin'],
        ['Exact', '/metrics'],
        ['RegularExpression', '/staff(/.*)?'],
        ['PathPrefix', '/api/v1'],
      ),
    ]),
    k8s.httpRoute('shop/account', 'edge', [ruleFor(['PathPrefix', '/account'])]),
    k8s.trafficPolicy('shop/account', 'account', {
      nginx: {
        locationSnippet:
          'if ($cookie_session = "") { return 302 /login; } more_set_input_headers "X-Role: member";',
      },
    }),
    k8s.httpRoute('shop/docs', 'edge', [ruleFor(['Exact', '/docs'])]),
    k8s.trafficPolicy('shop/docs', 'docs', {
      nginx: {
        locationSnippet: 'if ($request_method = GET) { return 301 /docs/; } more_clear_input_headers X-Role;',
      },
    }),
    k8s.trafficPolicy('shop/office', 'admin', { ipACL: { allow: ['192.0.2.0/24'] } }),
  ];
}

export const expressGuards: Application = {
  name: 'express-guards',
  async test(run) {
    const port = await freePort();
    const env = { NODE_PATH: installNpm('express@5.3.0'), PORT: String(port) };
    await run.start(process.execPath, [run.directory.write('server.cjs', SERVER)], { port, env });
    const gateway = await startGateway({ objects: ({ http }) => siteOf(http, port), child: {} });
    try {
      await run.check('every spelling for which Express serves a protected page gets 403', async () => {
        for (const path of SECRET_PATHS.flatMap(spellingsOf)) {
          assert.equal((await sendRequest(port, { path })).body, 'secret', path);
          assert.equal((await sendRequest(gateway.ports, { path })).status, 403, path);
        }
      });
      await run.check(
        "another rule's snippet refuses a request, but adds no header and allows no forged one",
        async () => {
          const headers = { cookie: 'session=1', 'x-role': 'admin' };
          assert.equal(
            (await sendRequest(gateway.ports, { path: '/account/a', headers })).body,
            'role: member',
          );
          for (const path of ['/Account/a', '/account/a.csv']) {
            assert.equal((await sendRequest(port, { path, headers })).body, 'role: admin', path);
            assert.equal((await sendRequest(gateway.ports, { path })).status, 302, path);
            assert.equal((await sendRequest(gateway.ports, { path, headers })).body, 'role: none', path);
          }
        },
      );
      await run.check('a redirect to the final slash does not loop', async () => {
        const headers = { 'x-role': 'admin' };
        assert.equal((await sendRequest(gateway.ports, { path: '/docs' })).status, 301);
        assert.equal((await sendRequest(gateway.ports, { path: '/docs/', headers })).body, 'role: none');
      });
      await run.check('other pages stay open', async () => {
        for (const path of ['/About/', '/Administrators', '/metrics/help', '/prices.csv', '/api/v1/login'])
          assert.equal((await sendRequest(gateway.ports, { path })).body, 'public', path);
      });
    } finally {
      await gateway.stop();
    }
  },
};
