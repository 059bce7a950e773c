/**
 * `make measure-waf`: how many messages of ordinary prose the default firewall refuses, in a form or in JSON.
 * MESSAGES (1000) is the limit for each language, and RULE_SET another rule set.
 * HALF=tuning uses the other half of the texts, and prints those that are refused.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import path from 'node:path';

import { freePort } from '../../../test/support/free-port.js';
import * as k8s from '../../../test/support/manifests.js';
import { startProduct } from '../../h2spec/product.js';
import { LANGUAGES, messagesOf } from './prose.js';

const half = process.env['HALF'] === 'tuning' ? 'tuning' : 'test';
const port = await freePort();
const backend = createServer((request, response) => request.resume().on('end', () => response.end()));
await once(backend.listen(port, '127.0.0.1'), 'listening');
const policy = k8s.trafficPolicy('firewall', 'app', { waf: {} });
const gateway = await startProduct(
  path.resolve('build/waf/product'),
  [{ name: 'app', hostnames: [], port, kind: 'HTTPRoute' }],
  {
    objects: [policy],
    configuration: { engine: { waf: { timeout: '50s', rule_set: process.env['RULE_SET'] } } },
    environment: { TRICKSTER_WARM_UP: '0s' },
  },
);

async function isRefused(text: string): Promise<boolean> {
  const bodies = [
    // Browsers send the line breaks of a form as CRLF.
    new URLSearchParams({ text: text.replaceAll('\n', '\r\n') }),
    new Blob([JSON.stringify({ text })], { type: 'application/json' }),
  ];
  for (const body of bodies) {
    const response = await fetch(`http://localhost:${gateway.http}/contact`, { method: 'POST', body });
    const reason = await response.text();
    if (response.status === 403) return true;
    if (!response.ok) throw new Error(reason);
  }
  return false;
}

try {
  if (!(await isRefused("1' or '1'='1"))) throw new Error('the firewall is not active');
  console.log('| Language | Messages | Refused |\n| --- | --- | --- |');
  for (const [language, [, files]] of Object.entries(LANGUAGES)) {
    const messages = messagesOf(files, half).slice(0, Number(process.env['MESSAGES'] ?? 1000));
    const verdicts: boolean[] = [];
    for (const text of messages) verdicts.push(await isRefused(text));
    const refused = messages.filter((_, at) => verdicts[at]);
    if (half === 'tuning') console.log(refused);
    console.log(`| ${language} | ${messages.length} | ${refused.length} |`);
  }
} finally {
  await gateway.stop();
  backend.close();
}
