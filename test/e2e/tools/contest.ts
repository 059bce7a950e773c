/**
 * contest OBJECT FIELD JSON: sets a field of the object at that API path, and then annotates the object several times.
 * Under `fault delay`, the status write that follows the change has an outdated resource version, and conflicts.
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { startProxy } from './kubectl-proxy.js';

const ANNOTATIONS = 10;
const PAUSE_MS = 100;

const [object = '', field = '', value = ''] = process.argv.slice(2);
const url = (await startProxy()) + object;

async function patch(type: 'json' | 'merge', body: object): Promise<void> {
  const response = await fetch(url, {
    method: 'PATCH',
    headers: { 'content-type': `application/${type}-patch+json` },
    body: JSON.stringify(body),
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`${object}: ${response.status} ${text}`);
}

await patch('json', [{ op: 'add', path: field, value: JSON.parse(value) as unknown }]);
for (let count = 0; count < ANNOTATIONS; count++) {
  await patch('merge', { metadata: { annotations: { count: `contested ${count}` } } });
  await sleep(PAUSE_MS);
}
process.exit(0);
