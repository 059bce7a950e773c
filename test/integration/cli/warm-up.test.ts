import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { expect } from 'chai';

import { siteOn } from '../../support/basic-objects.js';
import { freePort } from '../../support/free-port.js';
import { GatewayProcess } from '../../support/launch-gateway.js';
import { sendRequest } from '../../support/send-request.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { once, waitFor } from '../../support/until.js';

/** Leaves out the watchdog's warning, which a machine that pauses the worker for a second can cause. */
function warningsOf(log: string): string {
  const lines = log.match(/.*"level":[456]0.*/g) ?? [];
  return lines.filter((line) => !line.includes('worker thread is blocked')).join('\n');
}

describe('The warm-up', function () {
  this.timeout(120_000);

  const directory = new TemporaryDirectory();
  const received: string[] = [];
  const origin = createServer((request, response) => {
    received.push(request.url ?? '');
    response.end();
  });
  let gateway: GatewayProcess | undefined;

  before(() => once(origin.listen(0, '127.0.0.1'), 'listening'));
  afterEach(() => gateway?.stop());
  after(() => {
    origin.close();
    directory.remove();
  });

  async function start(limit: string) {
    const [port = 0, management = 0, metrics = 0] = await Promise.all([1, 2, 3].map(() => freePort()));
    const source = directory.write('site.yaml', siteOn(port, (origin.address() as AddressInfo).port, 'TCP'));
    const config = directory.write(
      'config.yaml',
      `{mgmt: {listen_port: ${management}, shutdown_delay: 0s}, metrics: {listen_port: ${metrics}}, access_log: {enabled: true}}`,
    );
    const child = new GatewayProcess(
      [
        ...['run', '--config', config, '--source', source],
        ...['--workers', '1', '--log-level', 'debug', '--warm-up', limit],
      ],
      { env: { TRICKSTER_DEBUG_BUFFERS: '' } },
    );
    gateway = child;
    const read = (url: string) =>
      fetch(url).then(
        (response) => response.text(),
        () => '',
      );
    return {
      port,
      log: () => child.output,
      metrics: () => read(`http://127.0.0.1:${metrics}/metrics`),
      reaches: (state: string) =>
        waitFor(
          `the readiness "${state}"`,
          async () => (await read(`http://127.0.0.1:${management}/trickster/ready`)).trim() === state,
          20,
          100_000,
        ),
      stop: () => child.stop('SIGTERM'),
    };
  }

  it('delays readiness but not the listeners, and leaves no trace in backends, logs or metrics [extended]', async () => {
    const running = await start('50s');
    await running.reaches('warming up');
    expect((await sendRequest(running.port, { path: '/early' })).status).to.equal(200);
    await running.reaches('ready');

    const metrics = await running.metrics();
    const total = (name: string) =>
      [...metrics.matchAll(new RegExp(`^${name}(?:{.*})? (\\d+)`, 'gm'))].reduce(
        (sum, [, count]) => sum + Number(count),
        0,
      );
    expect(total('trickster_frontend_requests_total')).to.equal(1);
    expect(total('trickster_engine_requests_shed_total')).to.equal(0);
    expect(metrics.match(/^trickster_failures_total.*/gm) ?? []).to.deep.equal([]);
    expect(total('trickster_cache_usage_objects')).to.equal(0);
    expect(await running.stop()).to.equal(0);
    expect(received).to.deep.equal(['/early']);
    // The others of the 6,144 requests are refused or cancelled on purpose.
    expect(Number(/"requests":\[(\d+)\]/.exec(running.log())?.[1])).to.be.within(4000, 6000);
    expect(running.log().match(/"path":"[^"]*"/g)).to.deep.equal(['"path":"/early"']);
    expect(warningsOf(running.log())).to.equal('');
  });

  it('ends at its time limit', async () => {
    const running = await start('1ms');
    await running.reaches('ready');
    expect((await sendRequest(running.port)).status).to.equal(200);
    await running.stop();
    expect(running.log()).to.include('warm-up reached its time limit');
  });

  it('does not hold up a shutdown [extended]', async () => {
    const running = await start('50s');
    await running.reaches('warming up');
    expect(await running.stop()).to.equal(0);
    expect(warningsOf(running.log())).to.equal('');
  });
});
