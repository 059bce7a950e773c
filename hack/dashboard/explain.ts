import assert from 'node:assert/strict';

import * as k8s from '../../test/support/manifests.js';
import { sendRequest } from '../../test/support/send-request.js';
import { until } from '../../test/support/until.js';
import { httpRoute, rule } from '../demo/shop-objects.js';
import { type Session, shows } from './checks.js';

const OUTCOME = '[aria-label=Outcome]';
const REQUEST = '[aria-label="Explained request"]';
const HOST = 'explained.localhost';

function explainedObjects(): string {
  const cors = { type: 'CORS', cors: { allowOrigins: ['https://a.example'], allowMethods: ['PUT'] } };
  const forEnvironment = (value: string) => ({
    ...rule(value, '/env', ['web']),
    matches: [{ path: { value: '/env' }, headers: [{ name: 'x-env', value: `hidden-${value}` }] }],
  });
  return k8s.yamlOf([
    httpRoute('explained', HOST, [
      rule('admin', '/admin', ['web']),
      { ...rule('api', '/api', ['web']), filters: [cors] },
      ...['canary', 'beta'].map(forEnvironment),
      rule('rest', '/', ['web']),
    ]),
    k8s.trafficPolicy('default/office', k8s.routeRef('explained', 'admin'), {
      ipACL: { allow: ['10.0.0.0/8'] },
    }),
  ]);
}

async function explain(
  { page }: Session,
  url: string,
  { headers = '', client = '', method = 'GET' } = {},
): Promise<void> {
  await page.getByLabel('Method').selectOption(method);
  await page.getByLabel('URL').fill(url);
  await page.getByLabel('Client IP').fill(client);
  await page.getByLabel('Headers').fill(headers);
  await page.getByRole('button', { name: 'Explain' }).click();
}

export async function checkExplain(session: Session): Promise<void> {
  await checkOutcomes(session);
  await checkInput(session);
  session.gateway.writeObjects('explained.yaml', '# No objects\n');
}

async function checkOutcomes(session: Session): Promise<void> {
  const { page, gateway, check, open, screenshot } = session;
  const origin = `http://${HOST}:${gateway.ports.http}`;
  await check('explain asks again when the same request is submitted', async () => {
    await open('explain');
    await explain(session, `${origin}/`);
    await page.locator(OUTCOME, { hasNotText: 'default/explained' }).waitFor();
    gateway.writeObjects('explained.yaml', explainedObjects());
    await until(
      async () => (await sendRequest(gateway.ports.http, { host: HOST, path: '/admin' })).status === 403,
    );
    await page.getByRole('button', { name: 'Explain' }).click();
    await shows(page, `${OUTCOME}.ok`, 'rule "rest" of HTTPRoute default/explained');
  });
  await check('explain routes by the Host header, and is not green for a failing backend', async () => {
    await sendRequest(gateway.ports.http, { host: 'shop.localhost', path: '/reviews' });
    await explain(session, `http://127.0.0.1:${gateway.ports.http}/reviews`, {
      headers: 'Host: shop.localhost',
    });
    await shows(page, REQUEST, 'GET http://shop.localhost/reviews');
    await shows(page, `${OUTCOME}.warning`, 'rule "reviews" of HTTPRoute default/storefront');
    await shows(page, '.problems', 'down-on-purpose');
  });
  await check("explain shows the gateway's own responses without a backend", async () => {
    const headers = 'Origin: https://a.example\nAccess-Control-Request-Method: PUT';
    await explain(session, `${origin}/api`, { method: 'OPTIONS', headers });
    await shows(page, `${OUTCOME}:not(.ok)`, 'Outcome: 204', 'CORS preflight');
    await shows(page, '.backends', 'The gateway responds');
    await explain(session, `${origin}/admin`);
    await shows(page, `${OUTCOME}:not(.ok)`, 'IP ACL (needs the client IP)');
    await explain(session, `${origin}/admin;x`, { client: '192.0.2.9' });
    await shows(page, `${OUTCOME}.warning`, 'Outcome: 403', 'rule "rest"');
    await shows(page, '.notice', 'Another reading of the path matches rule admin', 'IP ACL');
    await shows(page, '.backends', 'The gateway responds');
    await screenshot('explain-refused');
  });
  await check('rules that differ only in a hidden header value can be told apart', async () => {
    await page.getByRole('link', { name: 'Open the route' }).click();
    await shows(page, '.flow', '[header x-env: value 1]', '[header x-env: value 2]');
    assert.ok(!(await page.locator('main').innerText()).includes('hidden-'));
  });
}

async function checkInput(session: Session): Promise<void> {
  const { page, gateway, check, open } = session;
  const url = `http://${HOST}:${gateway.ports.http}/api`;
  await check('the form and the answer of explain agree after a link and after Back', async () => {
    await open('explain');
    await explain(session, url, { method: 'POST', headers: 'X-One: 1' });
    await shows(page, REQUEST, `POST ${url}`, 'X-One');
    const other = `http://blog.localhost:${gateway.ports.http}/posts`;
    const form = () =>
      Promise.all(['Method', 'URL', 'Headers'].map((label) => page.getByLabel(label).inputValue()));
    await open(`explain?${new URLSearchParams({ url: other }).toString()}`);
    await shows(page, REQUEST, `GET ${other}`);
    assert.deepEqual(await form(), ['GET', other, '']);
    await page.goBack();
    await shows(page, REQUEST, `POST ${url}`);
    assert.deepEqual(await form(), ['POST', url, 'X-One: 1']);
  });
  await check('explain takes a URL without a scheme, and wss://', async () => {
    await explain(session, url.replace('http://', ''));
    await shows(page, REQUEST, `GET ${url}`);
    await explain(session, `wss://shop.localhost:${gateway.ports.https}/account`);
    await shows(page, `${OUTCOME}.ok`, 'rule "account"');
  });
  for (const [input, fields, message] of [
    ['ftp://shop.localhost/', {}, 'The scheme "ftp" is not supported'],
    ['htp://shop.localhost/', {}, 'The scheme "htp" is not supported'],
    ['hello world', {}, 'is not a URL'],
    ['hello', {}, '"hello" is not a URL'],
    ['', {}, 'The URL is missing'],
    [url, { headers: 'X-Env=canary' }, 'is not in the form "Name: value"'],
    [url, { headers: `Cookie: ${'x'.repeat(20_000)}` }, 'too long to explain'],
    [url, { client: '10.0.0.0/8' }, 'is not an IP address'],
  ] as const)
    await check(`explain says "${message}", and shows no old answer`, async () => {
      await explain(session, url);
      await shows(page, `${OUTCOME}.ok`, 'rule "api"');
      await explain(session, input, fields);
      await shows(page, 'main [role=alert]', message);
      assert.equal(await page.locator(`${OUTCOME}, ${REQUEST}, .flow`).count(), 0);
    });
}
