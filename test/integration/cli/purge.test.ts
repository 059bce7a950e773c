import { expect } from 'chai';

import { purgeCommand, type PurgeOptions } from '../../../src/tools/cli/purge-command.js';
import type { PurgeRequest } from '../../../src/shared/ir/purge-request.js';
import { TokenGate } from '../../../src/operations/management/action-gate.js';
import { ManagementServer } from '../../../src/operations/management/management-server.js';
import { purgeAction } from '../../../src/operations/management/purge-action.js';
import { createLogger } from '../../../src/shared/telemetry/logger.js';
import { purgeRequest } from '../../support/purge-request.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';

describe('purging by the management port', () => {
  const directory = new TemporaryDirectory();
  let server: ManagementServer;
  let purged: PurgeRequest[];
  let options: PurgeOptions;

  beforeEach(async () => {
    const tokenFile = directory.write('token', 's3cret\n');
    purged = [];
    const purger = {
      purge: (request: PurgeRequest) => {
        purged.push(request);
        return Promise.resolve({ objects: purged.length });
      },
    };
    server = await ManagementServer.listen({
      address: '127.0.0.1',
      port: 0,
      handlers: {},
      actions: { '/trickster/purge': purgeAction(purger, createLogger('silent')) },
      gate: new TokenGate({ tokenFile, reviewer: undefined }),
    });
    const mgmt = `http://127.0.0.1:${String(server.port)}`;
    options = { mgmt, tokenFile, prefix: [], host: [], tag: [] };
  });
  afterEach(() => server.close());
  after(() => {
    directory.remove();
  });

  const post = async (query: string, init: RequestInit = {}): Promise<readonly [number, string]> => {
    const headers = { authorization: 'Bearer s3cret' };
    const url = `${options.mgmt}/trickster/purge${query}`;
    const response = await fetch(url, { method: 'POST', headers, ...init });
    return [response.status, await response.text()];
  };
  const fault = async (promise: Promise<unknown>): Promise<string> => {
    const error: unknown = await promise.catch((reason: unknown) => reason);
    return error instanceof Error ? error.message : 'there was none';
  };

  it('reports what every replica has done', async () => {
    const { host } = new URL(options.mgmt);
    const urls = ['https://a.test/?b=1&c'];
    expect(await purgeCommand(urls, { ...options, tag: ['x', 'y'], soft: true })).to.equal(
      `${host}: 1 cached response marked as stale\n`,
    );
    expect(
      await purgeCommand([], { ...options, everything: true, namespace: 'shop', allReplicas: true }),
    ).to.equal(`${host}: 2 cached responses removed\n`);
    expect(purged).to.deep.equal([
      purgeRequest({ urls, tags: ['x', 'y'], soft: true }),
      purgeRequest({ everything: true, namespace: 'shop' }),
    ]);
  });

  it('changes nothing without the token, and does not repeat the one that it got', async () => {
    const wrongFile = directory.write('wrong', 'wr0ng');
    const wrong = await fault(purgeCommand([], { ...options, everything: true, tokenFile: wrongFile }));
    expect(wrong).to.contain('not in mgmt.token_file').and.not.contain('wr0ng');
    const { mgmt, prefix, host, tag } = options;
    const without = { mgmt, prefix, host, tag, everything: true };
    expect(await fault(purgeCommand([], without))).to.contain('--token-file');
    expect(await post('?everything', { headers: {} })).to.have.property('0', 401);
    expect(purged).to.deep.equal([]);
  });

  it('reports what is wrong before anything is purged', async () => {
    expect(await fault(purgeCommand([], options))).to.contain('nothing to purge');
    expect(await fault(purgeCommand(['/cart'], options))).to.contain('url "/cart" is not an absolute URL');
    expect(await fault(purgeCommand([], { ...options, tag: ['a'], tokenFile: '/none' }))).to.contain('/none');
    expect(await fault(purgeCommand([], { ...options, tag: ['a'], mgmt: 'here' }))).to.contain(
      'here is not a URL',
    );
    for (const [query, words] of [
      ['', 'nothing to purge'],
      ['?tags=a', 'unknown parameter "tags"'],
      ['?tag=a&everything=yes', 'everything must be true or false'],
      ['?host=*.a.test', 'host "*.a.test" is not a host'],
    ] as const) {
      const [status, text] = await post(query);
      expect(status).to.equal(400);
      expect(text).to.contain(words);
    }
    expect(purged).to.deep.equal([]);
  });

  it('takes a form as curl sends it, up to a length', async () => {
    expect(await post('?soft', { body: new URLSearchParams({ tag: 'a' }) })).to.have.property('0', 200);
    expect(purged).to.deep.equal([purgeRequest({ tags: ['a'], soft: true })]);
    expect(await post('', { body: 'x'.repeat(2 ** 20 + 1) })).to.have.property('0', 413);
    expect(await post('?everything', { method: 'GET' })).to.deep.equal([
      405,
      'method not allowed: use POST\n',
    ]);
  });

  it('names the replica that does not respond', async () => {
    await server.close();
    expect(await fault(purgeCommand([], { ...options, tag: ['a'] }))).to.match(
      /^The purge did not succeed on every replica:\n127\.0\.0\.1:\d+: No gateway responds/,
    );
    server = await ManagementServer.listen({ address: '127.0.0.1', port: 0, handlers: {} });
  });
});
