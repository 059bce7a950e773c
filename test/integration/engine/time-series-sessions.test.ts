import type { ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';

import { expect } from 'chai';

import { CachingPool } from '../../support/engine/caching-pool.js';
import { until } from '../../support/until.js';

const START = Math.floor(Date.now() / 3_600_000 - 3) * 3600;
const QUERY = `SELECT toStartOfMinute(ts) AS t, count() FROM m
  WHERE ts >= toDateTime(${START}) AND ts < toDateTime(${START + 600}) GROUP BY t ORDER BY t`;

describe('ClickHouse sessions', function () {
  this.timeout(60_000);
  const changed = new Set<string | null>();
  const hanging: ServerResponse[] = [];
  let received: string[] = [];
  let isHanging = false;
  const pool = new CachingPool({
    workers: 1,
    policy: { provider: 'clickhouse', selfCheckPercent: 0 },
    origin: (request, response) => {
      void text(request).then((statement) => {
        const session = new URL(request.url ?? '', 'http://db').searchParams.get('session_id');
        const kind = statement === QUERY ? 'own' : statement.includes('system.settings') ? 'state' : 'rows';
        received.push(`${kind} ${String(session)}`);
        if (isHanging) return void hanging.push(response);
        const bodies = { own: 'own\n', state: String(changed.has(session)), rows: `cached\t${START}\n` };
        const status = kind === 'state' && request.url?.includes('user=limited') ? 500 : 200;
        response.writeHead(status, { 'x-clickhouse-timezone': 'Asia/Kolkata' }).end(bodies[kind]);
      });
    },
  });
  const send = (session: string, signal = new AbortController().signal) => {
    received = [];
    return pool.sendRequest(`/?session_id=${session}&query_id=${Math.random()}`, {
      method: 'POST',
      body: QUERY,
      signal,
    });
  };
  before(() => pool.start());
  after(() => pool.close());

  it('share cached rows until the database reports that a session has changed', async () => {
    expect((await send('a')).body).to.equal('cached\n');
    expect(received).to.have.members(['state null', 'state a', 'rows null']);

    const hit = await send('b');
    expect(hit.body).to.equal('cached\n');
    expect(hit.headers['x-clickhouse-timezone']).to.equal('Asia/Kolkata');
    expect(received).to.deep.equal(['state b']);

    changed.add('b');
    const passed = await send('b');
    expect(passed.body).to.equal('own\n');
    expect(passed.headers['cache-status']).to.include('session-state');
    expect(received).to.deep.equal(['state b', 'own b']);
  });

  it('are checked again after a check was cancelled with its client', async () => {
    const client = new AbortController();
    isHanging = true;
    send('f&user=impatient', client.signal).catch(() => undefined);
    await until(() => hanging.length === 2);
    client.abort();
    await until(() => hanging.every(({ closed }) => closed));
    isHanging = false;
    expect((await send('g&user=impatient')).body).to.equal('cached\n');
  });

  it('are proxied without further checks if the database cannot report their state', async () => {
    expect((await send('c&user=limited')).body).to.equal('own\n');
    expect((await send('d&user=limited')).body).to.equal('own\n');
    expect(received).to.deep.equal(['own d']);
    expect((await send('e')).body).to.equal('cached\n');
  });
});
